package io.etcdaws.membership.rules.settings;

import io.etcdaws.model.advice.ExternalCommand;
import io.etcdaws.model.advice.Fix;
import io.etcdaws.model.advice.Problem;
import io.etcdaws.model.etcd.HostAddress;
import io.etcdaws.model.etcd.PeerUrl;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Finds the peers, and the own addresses, that etcd calls through an HTTP proxy. etcd reads the variables as Go does, which differs from etcd-aws and from
 * curl: upper case comes first, and {@code NO_PROXY} has no wildcards within addresses.
 */
public record PeerProxyRules(Map<String, String> variables) {
    private static final Pattern BLOCK = Pattern.compile("(.+)/(\\d{1,3})");
    private static final Pattern WITH_PORT = Pattern.compile("(\\[.*]|[^:]*):(\\d{1,5})");

    /** The problem never shows the proxy's URL, which may have a password. */
    public Optional<HarmfulSetting> find(List<PeerUrl> peers) {
        List<PeerUrl> proxied = peers.stream()
                .filter(url -> proxyOf(url).isPresent() && !isDirect(url))
                .toList();
        String urls = proxied.stream().map(PeerUrl::text).sorted().collect(Collectors.joining(", "));
        return proxied.stream()
                .findFirst()
                .flatMap(this::proxyOf)
                .map(proxy -> new HarmfulSetting(
                        proxy,
                        HarmfulSetting.Harm.MAY_ISOLATE,
                        new Problem(
                                "the variable " + proxy
                                        + " makes etcd call other members through an HTTP proxy, because "
                                        + bypassName() + " lacks them: " + urls,
                                toBypass("the CIDR blocks of the group's subnets", proxy))));
    }

    /** etcd's JSON gateway calls one of these client URLs through gRPC, which obeys {@code HTTPS_PROXY} even without TLS. */
    Optional<HarmfulSetting> findForJsonApi(List<String> listeners) {
        List<PeerUrl> proxied = listeners.stream()
                .flatMap(PeerProxyRules::parsed)
                .filter(url -> !isDirect(url))
                .toList();
        String hosts = proxied.stream().map(url -> url.host().host()).distinct().collect(Collectors.joining(", "));
        boolean everywhere = proxied.stream().anyMatch(url -> url.host().isLocal());
        return spellingOf("HTTPS_PROXY")
                .filter(_ -> !proxied.isEmpty())
                .map(proxy -> new HarmfulSetting(
                        proxy,
                        HarmfulSetting.Harm.MAY_ISOLATE,
                        new Problem(
                                "the variable " + proxy
                                        + " makes etcd's JSON API call etcd itself through an HTTP proxy,"
                                        + " even without TLS, because " + bypassName() + " lacks " + hosts,
                                toBypass(everywhere ? hosts : "the CIDR blocks of the group's subnets", proxy))));
    }

    private static Stream<PeerUrl> parsed(String url) {
        try {
            return Stream.of(PeerUrl.parse(url));
        } catch (IllegalArgumentException _) {
            return Stream.empty();
        }
    }

    private Fix toBypass(String addresses, String proxy) {
        return Fix.of(
                        "add " + addresses + " to " + bypassName() + " in etcd's unit, or remove " + proxy
                                + " there. Then run",
                        ExternalCommand.RELOAD_UNITS)
                .then("then restart etcd", ExternalCommand.RESTART_ETCD.here());
    }

    private Optional<String> proxyOf(PeerUrl url) {
        return spellingOf(url.text().startsWith("https:") ? "HTTPS_PROXY" : "HTTP_PROXY");
    }

    private String bypassName() {
        return spellingOf("NO_PROXY").orElse("NO_PROXY");
    }

    private Optional<String> spellingOf(String name) {
        return Stream.of(name, name.toLowerCase(Locale.ROOT))
                .filter(variables::containsKey)
                .findFirst();
    }

    /** Go spares loopback, but not the wildcard address. */
    private boolean isDirect(PeerUrl url) {
        return (url.host().isLocal() && !url.host().host().matches("[0.:]+"))
                || Stream.of(variables.getOrDefault(bypassName(), "").split(","))
                        .anyMatch(entry -> covers(entry.strip(), url));
    }

    /** Go ignores an entry that it cannot parse. */
    private static boolean covers(String entry, PeerUrl url) {
        Matcher block = BLOCK.matcher(entry);
        Matcher withPort = WITH_PORT.matcher(entry);
        try {
            if (block.matches()) {
                HostAddress first = HostAddress.parse(block.group(1));
                int bits = Integer.parseInt(block.group(2));
                return bits <= (first.isIpv6() ? 128 : 32) && url.host().isInBlock(first, bits);
            }
            return withPort.matches()
                    ? Integer.parseInt(withPort.group(2)) == url.port() && coversHost(withPort.group(1), url.host())
                    : entry.equals("*") || coversHost(entry, url.host());
        } catch (IllegalArgumentException _) {
            return false;
        }
    }

    /** A name that begins with a dot covers only the names below it. */
    private static boolean coversHost(String entry, HostAddress host) {
        String bare = entry.replaceFirst("^\\*?\\.", "");
        HostAddress named = HostAddress.parse(bare);
        return (bare.equals(entry) && host.equals(named))
                || (host.isName() && host.host().endsWith("." + named.host()));
    }
}
