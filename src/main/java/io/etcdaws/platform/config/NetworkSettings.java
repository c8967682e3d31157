package io.etcdaws.platform.config;

import io.etcdaws.model.etcd.HostAddress;
import io.etcdaws.platform.http.NetworkRoute;
import io.etcdaws.platform.http.ProxyBypass;
import io.etcdaws.platform.http.ProxyServer;
import io.etcdaws.platform.http.ProxyServer.Login;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Reads the proxies from Java's properties and the usual variables; docs/start/requirements.md explains them. They are no keys of the
 * configuration, because messages show the values of keys, and these may contain a password.
 */
record NetworkSettings(Map<String, String> environment, Properties properties) {
    private static final int HIGHEST_PORT = 65535;
    private static final String NON_PROXY_HOSTS = "http.nonProxyHosts";

    /** Any invalid setting causes a {@link ConfigurationException}. */
    NetworkRoute load(List<X509Certificate> authorities) {
        Optional<ProxyServer> https = proxy("https", 443);
        Optional<ProxyServer> http = proxy("http", 80);
        return new NetworkRoute(
                https, http, https.isPresent() || http.isPresent() ? bypasses() : List.of(), authorities);
    }

    private Optional<ProxyServer> proxy(String scheme, int javaDefaultPort) {
        return property(scheme + ".proxyHost")
                .map(host -> fromProperties(scheme, host, javaDefaultPort))
                .or(() -> variable(scheme + "_proxy").map(NetworkSettings::fromVariable));
    }

    private ProxyServer fromProperties(String scheme, String host, int defaultPort) {
        Optional<Login> login = property(scheme + ".proxyUser")
                .map(user -> new Login(user, properties.getProperty(scheme + ".proxyPassword", "")));
        try {
            int port = port(property(scheme + ".proxyPort").orElse(null), defaultPort);
            return new ProxyServer(HostAddress.parse(host), port, login, scheme + ".proxyHost");
        } catch (IllegalArgumentException _) {
            throw new ConfigurationException(
                    "the Java property " + scheme + ".proxyHost must be a host name or an address, and " + scheme
                            + ".proxyPort a port from 1 to 65535");
        }
    }

    private static ProxyServer fromVariable(Map.Entry<String, String> variable) {
        // Not java.net.URI, which refuses passwords and host names that other programs accept.
        Matcher url = Pattern.compile("(?i:http://)?+(?!\\w+://)(?:(?<user>[^:]*)(?::(?<password>.*))?@)?"
                        + "(?<host>\\[.*]|[^:/@]+)(?::(?<port>\\d+))?/?")
                .matcher(variable.getValue());
        try {
            if (!url.matches()) {
                throw new IllegalArgumentException();
            }
            Optional<Login> login = Optional.ofNullable(url.group("user"))
                    .map(user -> new Login(decode(user), decode(url.group("password"))));
            return new ProxyServer(
                    HostAddress.parse(url.group("host")), port(url.group("port"), 80), login, variable.getKey());
        } catch (IllegalArgumentException _) {
            throw new ConfigurationException(EnvironmentVariables.origin(variable.getKey())
                    + " must be a URL such as http://proxy.example:3128 or http://USER:PASSWORD@proxy.example:3128, with %25"
                    + " for a percent sign. Proxies with https:// or socks5:// are not supported");
        }
    }

    private static String decode(@Nullable String text) {
        return text == null ? "" : URLDecoder.decode(text.replace("+", "%2B"), StandardCharsets.UTF_8);
    }

    private static int port(@Nullable String text, int otherwise) {
        int port = text == null ? otherwise : Integer.parseInt(text);
        if (port < 1 || port > HIGHEST_PORT) {
            throw new IllegalArgumentException();
        }
        return port;
    }

    private List<ProxyBypass> bypasses() {
        List<ProxyBypass> all = new ArrayList<>();
        variable("no_proxy")
                .ifPresent(it -> all.addAll(
                        entries(EnvironmentVariables.origin(it.getKey()), it.getValue(), ProxyBypass::parse)));
        property(NON_PROXY_HOSTS)
                .ifPresent(
                        it -> all.addAll(entries("the Java property " + NON_PROXY_HOSTS, it, ProxyBypass::parseJava)));
        return all;
    }

    private static List<ProxyBypass> entries(String origin, String list, Function<String, ProxyBypass> parser) {
        return Stream.of(list.split("[,|\\s]+"))
                .filter(entry -> !entry.isEmpty())
                .map(entry -> {
                    try {
                        return parser.apply(entry);
                    } catch (IllegalArgumentException _) {
                        throw new ConfigurationException(
                                origin + " contains '" + entry
                                        + "': must be a host name, an address or a CIDR block, such as .example.com or 10.0.0.0/8");
                    }
                })
                .toList();
    }

    /** The name and value of a variable. Lower case wins, as in curl. */
    private Optional<Map.Entry<String, String>> variable(String lowerCase) {
        return Stream.of(lowerCase, lowerCase.toUpperCase(Locale.ROOT))
                .map(name -> Map.entry(name, UserTextCleaner.unquote(environment.getOrDefault(name, ""))))
                .filter(variable -> !variable.getValue().isEmpty())
                .findFirst();
    }

    private Optional<String> property(String name) {
        return Optional.of(properties.getProperty(name, "").strip()).filter(value -> !value.isEmpty());
    }
}
