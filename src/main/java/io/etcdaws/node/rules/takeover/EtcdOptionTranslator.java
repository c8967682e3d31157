package io.etcdaws.node.rules.takeover;

import io.etcdaws.model.etcd.EtcdOption;
import io.etcdaws.node.rules.setup.KeyCopies;
import io.etcdaws.node.rules.setup.NodePaths;
import io.etcdaws.node.rules.setup.SetupOptions;
import java.net.URL;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Turns the options of a running etcd into those of {@code setup}, and names what cannot be kept. */
public final class EtcdOptionTranslator {
    /** An option of {@code setup}, such as {@code --set NAME=VALUE}. */
    public record Setting(String option, String name, String value, String origin) {}

    /** etcd reads them only when it has no data. The peers file decides that start. */
    static final String FOR_THE_FIRST_START = "initial-cluster.*|discovery.*|proxy.*|force-new-cluster";

    /** They belong to the data: a member that replaces this one on the same instance gets others. */
    private static final String OF_THE_MEMBER = "name|initial-advertise-peer-urls";

    private static final String NOT_A_LOG_FILE = "default|stdout|stderr|systemd/journal|/dev/.*";
    private static final Pattern URL = Pattern.compile("(https?)://(\\[.+]|[^:/]*):(\\d{1,5})");
    private static final int FIRST_UNPRIVILEGED_PORT = 1024;

    private final Map<String, EtcdOption> options = new TreeMap<>();
    private final String workingDirectory;
    private final List<Setting> settings = new ArrayList<>();
    private final List<String> obstacles = new ArrayList<>();

    /** The options are those that etcd has used. Relative paths in them begin at its working directory. */
    public EtcdOptionTranslator(Collection<EtcdOption> used, String workingDirectory) {
        this.workingDirectory = workingDirectory;
        used.forEach(option -> options.put(option.name(), option));
        addDefault("name", "default");
        addDefault("data-dir", get("name").value() + ".etcd");
        addDefault("listen-peer-urls", "http://localhost:2380");
        addDefault("listen-client-urls", "http://localhost:2379");
        addDefault("advertise-client-urls", "http://localhost:2379");
        options.replaceAll((_, option) -> withAbsolutePaths(option));
        options.values().stream()
                .filter(option -> !option.name().matches(FOR_THE_FIRST_START + "|" + OF_THE_MEMBER))
                .forEach(option ->
                        settings.add(new Setting("--etcd-set", option.variable(), option.value(), option.origin())));
        deriveOwnSettings();
        findObstacles();
    }

    public List<Setting> settings() {
        return List.copyOf(settings);
    }

    /** What cannot be kept, each with its remedy. */
    public List<String> obstacles() {
        return List.copyOf(obstacles);
    }

    /** The origins of the options that a member with data does not need. */
    public List<String> leftOut() {
        return named(FOR_THE_FIRST_START).map(EtcdOption::origin).toList();
    }

    public String dataDirectory() {
        return get("data-dir").value();
    }

    public Optional<String> logDirectory() {
        return first("wal-dir").map(EtcdOption::value);
    }

    private List<String> filesToRead() {
        Stream<String> keys = named("auth-token")
                .flatMap(it -> KeyCopies.TOKEN_KEY.matcher(it.value()).results())
                .map(it -> it.group(2));
        return Stream.concat(named("(?!discovery).*-file").map(EtcdOption::value), keys)
                .distinct()
                .toList();
    }

    /** The files and directories without which this member cannot start. */
    public List<String> neededFiles() {
        return Stream.concat(named("(data|wal)-dir").map(EtcdOption::value), filesToRead().stream())
                .toList();
    }

    public List<String> filesToWrite() {
        return named("log-outputs?")
                .flatMap(it -> it.values().stream())
                .filter(it -> !it.matches(NOT_A_LOG_FILE))
                .toList();
    }

    private void addDefault(String name, String value) {
        options.putIfAbsent(name, new EtcdOption(name, value, "etcd's default"));
    }

    private EtcdOption withAbsolutePaths(EtcdOption option) {
        if (option.name().matches("log-outputs?")) {
            return option.with(option.values().stream()
                    .map(it -> it.matches(NOT_A_LOG_FILE) ? it : absolute(it))
                    .collect(Collectors.joining(",")));
        }
        if (option.name().equals("auth-token")) {
            return option.with(KeyCopies.TOKEN_KEY
                    .matcher(option.value())
                    .replaceAll(it -> Matcher.quoteReplacement(it.group(1) + absolute(it.group(2)))));
        }
        return option.name().matches(".*-(file|dir)") ? option.with(absolute(option.value())) : option;
    }

    private String absolute(String path) {
        return (path.startsWith("/") ? path : workingDirectory + "/" + path)
                .replaceAll("/(\\.?(/|$))+", "/")
                .replaceFirst("(.)/$", "$1");
    }

    private void deriveOwnSettings() {
        set("ETCD_DATA_DIR", get("data-dir"));
        first("wal-dir").ifPresent(it -> set("ETCD_WAL_DIR", it));
        first("log-outputs")
                .ifPresent(it -> filesToWrite().stream().limit(1).forEach(file -> set("ETCD_LOG_FILE", it.with(file))));
        if (derivePort("CLIENT", get("listen-client-urls"), first("advertise-client-urls"))) {
            deriveTls("ETCD_TLS", "", first("trusted-ca-file", "peer-trusted-ca-file"));
        }
        if (derivePort("PEER", get("listen-peer-urls"), first("initial-advertise-peer-urls"))) {
            deriveTls("ETCD_PEER_TLS", "peer-", first("peer-trusted-ca-file"));
        }
        first("listen-client-http-urls")
                .ifPresent(it -> forOtherMachines(it)
                        .limit(1)
                        .forEach(url -> set("ETCD_CLIENT_HTTP_PORT", it.with(url.group(3)))));
        first("initial-advertise-peer-urls")
                .filter(it -> it.values().stream().allMatch(url -> url.contains("[")))
                .ifPresent(it -> set("GROUP_IP_FAMILY", it.with("ipv6")));
        // The old unit may read a file at the usual path.
        settings.add(new Setting("--set", SetupOptions.PEERS_FILE_SETTING, NodePaths.STATE_PEERS_FILE, "the takeover"));
    }

    /** Prefers a port that etcd advertises. Returns whether it has TLS. */
    private boolean derivePort(String kind, EtcdOption listen, Optional<EtcdOption> advertise) {
        List<String> advertised = advertise.stream()
                .flatMap(EtcdOptionTranslator::forOtherMachines)
                .map(url -> url.group(3))
                .toList();
        Optional<Matcher> chosen =
                forOtherMachines(listen).min(Comparator.comparing(url -> !advertised.contains(url.group(3))));
        if (chosen.isEmpty()) {
            obstacles.add("no other node can reach etcd at " + listen.value() + " (" + listen.origin()
                    + "). Add this instance's address to " + listen.name() + ", and restart etcd");
            return false;
        }
        set("ETCD_" + kind + "_SCHEME", listen.with(chosen.get().group(1)));
        set("ETCD_" + kind + "_PORT", listen.with(chosen.get().group(3)));
        return chosen.get().group(1).equals("https");
    }

    private static Stream<Matcher> forOtherMachines(EtcdOption urls) {
        return urls.values().stream()
                .filter(url -> !isLoopback(url))
                .map(URL::matcher)
                .filter(Matcher::matches);
    }

    static boolean isLoopback(String url) {
        return url.matches("\\w+://(localhost|127[.\\d]+|\\[::1]):.*");
    }

    /** etcd-aws shows the certificate that etcd itself shows as a client of this port. An authority alone makes etcd ask for one. */
    private void deriveTls(String section, String prefix, Optional<EtcdOption> authority) {
        authority.ifPresent(it -> set(section + "_CA_FILE", it));
        if (options.containsKey(prefix + "trusted-ca-file")
                || named(prefix + "client-cert-auth").anyMatch(EtcdOption::isOn)) {
            first(prefix + "client-cert-file", prefix + "cert-file").ifPresent(it -> set(section + "_CERT_FILE", it));
            first(prefix + "client-key-file", prefix + "key-file").ifPresent(it -> set(section + "_KEY_FILE", it));
        }
    }

    private void findObstacles() {
        named("force-new-cluster")
                .filter(EtcdOption::isOn)
                .forEach(it -> obstacles.add("with " + it.origin()
                        + ", each start of the old unit forms a new cluster. Remove it, and restart etcd"));
        named("listen-.*-urls")
                .forEach(option -> option.values().forEach(text -> {
                    Matcher url = URL.matcher(text);
                    if (!url.matches() || Integer.parseInt(url.group(3)) < FIRST_UNPRIVILEGED_PORT) {
                        obstacles.add("etcd listens at " + text + " (" + option.origin()
                                + "), but only TCP ports from 1024 on can be kept");
                    }
                }));
        neededFiles().forEach(path -> RequiredEtcdFile.whyUnusable(path).ifPresent(obstacles::add));
        named("(data|wal)-dir")
                .filter(it -> it.value().matches("/(etc|opt|usr|usr/local|var|var/lib)?"))
                .forEach(it -> obstacles.add("etcd's user must not own " + it.value() + " (" + it.origin()
                        + "). Move the data to a directory of its own"));
    }

    private void set(String key, EtcdOption from) {
        settings.add(new Setting("--set", "ETCD_AWS_" + key, from.value(), from.origin()));
    }

    private Stream<EtcdOption> named(String pattern) {
        return options.values().stream().filter(option -> option.name().matches(pattern));
    }

    private Optional<EtcdOption> first(String... names) {
        return Stream.of(names)
                .flatMap(name -> Stream.ofNullable(options.get(name)))
                .findFirst();
    }

    private EtcdOption get(String name) {
        return first(name).orElseThrow();
    }
}
