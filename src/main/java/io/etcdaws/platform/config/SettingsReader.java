package io.etcdaws.platform.config;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigOrigin;
import io.etcdaws.model.ObservationText;
import io.etcdaws.platform.etcd.credentials.CredentialsException;
import io.etcdaws.platform.etcd.credentials.Pem;
import io.etcdaws.platform.files.FileErrors;
import io.etcdaws.platform.files.TextFile;
import io.etcdaws.platform.os.ShellWordSplitter;
import java.io.File;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Reads and checks single values. {@code given} has those that were set; {@code merged} adds the defaults; {@code warnings} grows as values are read. */
public record SettingsReader(Config given, Config merged, Set<String> warnings) {
    private static final int HIGHEST_PORT = 65535;
    private static final Pattern HOST_AND_PORT = Pattern.compile("(\\[[0-9a-fA-F:.%]+\\]|[^:\\[\\]\\s]+):(\\d{1,5})");

    Config libraries() {
        return merged.withoutPath(SettingsSources.ROOT);
    }

    boolean isGiven(String key) {
        return given.hasPath(full(key)) && isSet(key);
    }

    boolean comesFrom(String key, String variable) {
        return merged.getValue(full(key)).origin().description().equals(EnvironmentVariables.origin(variable));
    }

    String text(String key) {
        return require(key, optionalText(key), "some text");
    }

    Optional<String> optionalText(String key) {
        if (value(key).contains("\ufffd")) {
            throw invalid(key, "text in UTF-8. For a variable, a plain java -jar also requires LC_ALL=C.UTF-8");
        }
        return isSet(key) ? Optional.of(value(key)) : Optional.empty();
    }

    /** Returns the value in one spelling, so that 1h equals 60m. Empty if it means the default. */
    Optional<String> unlessDefault(String key) {
        String byDefault = spelled(
                String.valueOf(SettingsSources.DEFAULTS.getValue(full(key)).unwrapped()));
        return Optional.of(spelled(value(key))).filter(it -> !it.equals(byDefault));
    }

    private static String spelled(String value) {
        return Durations.parse(value)
                .map(it -> it.toMillis() + " ms")
                .or(() -> SnapshotLocations.parseSetting(value)
                        .map(it -> it.toString().replaceFirst("/+$", "")))
                .orElseGet(() -> value.matches("(?i)true|yes|on|1")
                        ? "on"
                        : value.matches("(?i)false|no|off|0")
                                ? "off"
                                : value.matches("[A-Za-z0-9]{1,7}") ? value.toLowerCase(Locale.ROOT) : value);
    }

    boolean isSet(String key) {
        return !value(key).isEmpty();
    }

    /** Docker's --env-file leaves quotes in a value, and HOCON leaves single quotes. */
    private String value(String key) {
        String text = String.valueOf(merged.getValue(full(key)).unwrapped());
        String unquoted = UserTextCleaner.unquote(text);
        boolean quotedProgram = key.equals("peers-file.on-change") && new File(unquoted).exists();
        return isLiteral(key) || quotedProgram ? text.strip() : unquoted;
    }

    /** Without its quotes, a token or tag that is in use would be another one. And etcd keeps the quotes in its variables. */
    private boolean isLiteral(String key) {
        return key.equals("etcd.cluster-token") || key.equals("group.cluster-tag") || isFromEtcd(key);
    }

    boolean isFromEtcd(String key) {
        return comesFrom(key, EnvironmentVariables.ETCD_DATA_DIR) || comesFrom(key, EnvironmentVariables.ETCD_WAL_DIR);
    }

    boolean hasQuotes(String key) {
        return !UserTextCleaner.unquote(value(key)).equals(value(key));
    }

    Optional<List<String>> words(String key) {
        requireEncodable(key);
        String allowed = "a program and its arguments, with every quote closed";
        return optional(
                key,
                ShellWordSplitter::split,
                words -> !words.isEmpty() && !words.getFirst().isEmpty(),
                allowed);
    }

    /** Java encodes paths and the arguments of programs as the locale says. */
    private void requireEncodable(String key) {
        if (!UserPathCheck.isEncodable(value(key))) {
            throw new ConfigurationException(describeKey(key) + ": " + UserPathCheck.NOT_ENCODABLE);
        }
    }

    int port(String key) {
        return number(key, HIGHEST_PORT, "a port from 1 to 65535");
    }

    int count(String key, int highest) {
        return number(key, highest, "a whole number from 1 to " + highest);
    }

    private int number(String key, int highest, String allowed) {
        return require(key, optional(key, Integer::valueOf, it -> it >= 1 && it <= highest, allowed), allowed);
    }

    Duration duration(String key) {
        if (mayMeanMonths(key)) {
            warn(key, "which is read as minutes. " + Durations.MINUTES_OR_MONTHS);
        }
        return require(key, optionalText(key).flatMap(Durations::parse), Durations.ALLOWED);
    }

    boolean mayMeanMonths(String key) {
        return Durations.mayMeanMonths(value(key));
    }

    /** For a doubtful value that a release has accepted: an error would keep etcd from starting. */
    void warn(String key, String doubt) {
        warnings.add(describeKey(key) + ", " + doubt);
    }

    boolean flag(String key) {
        return switch (value(key).toLowerCase(Locale.ROOT)) {
            case "true", "yes", "on", "1" -> true;
            case "false", "no", "off", "0" -> false;
            default -> throw invalid(key, "true or false");
        };
    }

    <E extends Enum<E>> E choice(String key, Class<E> type) {
        Stream<String> allowed = Stream.of(type.getEnumConstants()).map(ObservationText::name);
        return require(key, constant(type, value(key)), "one of " + String.join(", ", allowed.toList()));
    }

    public static <E extends Enum<E>> Optional<E> constant(Class<E> type, String text) {
        return Stream.of(type.getEnumConstants())
                .filter(value -> ObservationText.name(value).equalsIgnoreCase(text))
                .findFirst();
    }

    Path path(String key) {
        return require(key, optionalPath(key), "a path");
    }

    Optional<Path> optionalPath(String key) {
        requireEncodable(key);
        Optional<Path> path = optional(key, Path::of, _ -> true, "a path");
        if (!isFromEtcd(key) && path.filter(UserPathCheck::looksMistyped).isPresent()) {
            throw invalid(key, "a plain path, without ~, $, quotes, control characters or a comment");
        }
        return path.map(Path::toAbsolutePath);
    }

    boolean isRelative(String key) {
        return isSet(key) && !value(key).startsWith("/");
    }

    Optional<Path> readableFile(String key) {
        return optional(key, _ -> path(key), it -> Files.isRegularFile(it) && Files.isReadable(it), "a readable file");
    }

    /** The certificates in a PEM file; none if the key is not set. */
    List<X509Certificate> certificates(String key) {
        Optional<Path> file = readableFile(key);
        if (file.isEmpty()) {
            return List.of();
        }
        String allowed = "a file with one or more certificates in PEM";
        try {
            return new Pem(file.get(), TextFile.read(file.get(), Pem.LARGEST_FILE_BYTES)).certificates();
        } catch (IOException | CredentialsException e) {
            throw invalid(key, allowed + " (" + FileErrors.describe(e) + ")");
        }
    }

    Optional<URI> httpUrl(String key) {
        String allowed = "a URL such as http://169.254.169.254, with a port from 1 to 65535 if any";
        return optional(key, URI::create, SettingsReader::isHttp, allowed);
    }

    private static boolean isHttp(URI url) {
        boolean http = "http".equalsIgnoreCase(url.getScheme()) || "https".equalsIgnoreCase(url.getScheme());
        @Nullable String host = url.getHost();
        // Pekko does not support zones (%25eth0).
        return http
                && host != null
                && host.indexOf('%') < 0
                && (url.getPort() == -1 || (url.getPort() >= 1 && url.getPort() <= HIGHEST_PORT));
    }

    /** Empty for {@code off}. */
    Optional<InetSocketAddress> listenAddress(String key) {
        String text = text(key);
        if (text.equalsIgnoreCase("off")) {
            return Optional.empty();
        }
        String allowed = "host:port, such as 127.0.0.1:2378 or [::1]:2378, or off";
        Matcher matcher = HOST_AND_PORT.matcher(text);
        int port = matcher.matches() ? Integer.parseInt(matcher.group(2)) : 0;
        if (port < 1 || port > HIGHEST_PORT) {
            throw invalid(key, allowed);
        }
        return Optional.of(InetSocketAddress.createUnresolved(matcher.group(1).replaceAll("[\\[\\]]", ""), port));
    }

    ConfigurationException invalid(String key, String allowed) {
        return new ConfigurationException(describeKey(key) + ": must be " + allowed);
    }

    /** The key, its value and its origin, for messages. */
    String describeKey(String key) {
        return full(key) + " is '" + value(key) + "' ("
                + describe(merged.getValue(full(key)).origin()) + ")";
    }

    private <T> T require(String key, Optional<T> value, String allowed) {
        return value.orElseThrow(() -> invalid(key, allowed));
    }

    /** Empty if the key is not set. */
    private <T> Optional<T> optional(String key, Function<String, T> parser, Predicate<T> valid, String allowed) {
        try {
            Optional<T> value = optionalText(key).map(parser);
            return value.map(_ -> require(key, value.filter(valid), allowed));
        } catch (IllegalArgumentException _) {
            throw invalid(key, allowed);
        }
    }

    private static String full(String key) {
        return SettingsSources.ROOT + "." + key;
    }

    /** The file with its line, or the variable. */
    static String describe(ConfigOrigin origin) {
        @Nullable String file = origin.filename();
        if (file != null) {
            return file + ", line " + origin.lineNumber();
        }
        return origin.resource() != null ? "the default" : origin.description().replaceFirst(": (\\d+)$", ", line $1");
    }
}
