package io.etcdaws.node.rules.setup;

import io.etcdaws.model.aws.LocationUrlSchemes;
import io.etcdaws.model.tag.TlsStage;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The options of {@code setup}. Later ones override earlier ones, and an empty value removes one. Wrong options are read as far as
 * possible, so that the failure can be reported where they say.
 */
public final class SetupOptions {
    public static final String TAKE_OVER = "--take-over";

    public static final String PEERS_FILE_SETTING = "ETCD_AWS_PEERS_FILE_PATH";
    public static final String BACKUP_SETTING = "ETCD_AWS_SNAPSHOT_LOCATION";
    private static final String CLIENT_URLS = "ETCD_LISTEN_CLIENT_URLS";
    /** The variables that are no options of etcd, but change how it runs. */
    public static final String RUNTIME_VARIABLE =
            "GO(MAXPROCS|GC|MEMLIMIT|DEBUG|TRACEBACK)|GRPC_\\w+|SSL_CERT_(FILE|DIR)|TZ|(?i:(https?|no)_proxy)";

    /** In the order of the stored file. */
    private static final List<String> STORED_VALUES = List.of(
            "--role",
            "--group",
            "--forwarder",
            "--etcd",
            "--etcd-sha256",
            "--cluster-token",
            "--data-device",
            "--tls-authority",
            "--tls-client",
            "--audit-log",
            "--signal");

    private static final List<String> OTHER_VALUES =
            List.of("--tls-name", "--set", "--etcd-set", "--settings", "--restart-etcd");
    private static final List<String> STORED_FLAGS = List.of("--session-manager", "--ec2-clock", "--metrics");
    private static final List<String> OTHER_FLAGS = List.of("--no-start", "--no-tls", TAKE_OVER);

    private final Map<String, String> values = new HashMap<>(Map.of("--role", "member", "--data-device", "none"));
    private final Set<String> flags = new HashSet<>();
    private final Set<String> tlsNames = new LinkedHashSet<>();
    private final Map<String, String> settings = new LinkedHashMap<>();
    private final Map<String, String> etcdSettings = new LinkedHashMap<>();
    private final Set<String> emptied = new HashSet<>();
    private final List<String> unknown = new ArrayList<>();
    private final List<String> malformed = new ArrayList<>();

    private final Function<String, List<String>> splitter;

    /**
     * The directory completes a relative path of the authority, because the timer that reads it runs in another one. The splitter
     * divides the text of {@code --settings} as a shell does.
     */
    public SetupOptions(List<String> words, String workingDirectory, Function<String, List<String>> splitter) {
        this.splitter = splitter;
        for (Iterator<String> rest = words.iterator(); rest.hasNext(); ) {
            String name = rest.next();
            if (STORED_FLAGS.contains(name) || OTHER_FLAGS.contains(name)) {
                flags.add(name);
            } else if (!STORED_VALUES.contains(name) && !OTHER_VALUES.contains(name)) {
                unknown.add(name);
            } else if (!rest.hasNext()) {
                malformed.add(name + " requires a value");
            } else {
                take(name, rest.next(), workingDirectory);
            }
        }
    }

    private void take(String name, String value, String workingDirectory) {
        if (value.contains("\n") || value.contains("\r")) {
            malformed.add("the value of " + name + " must be one line");
            return;
        }
        switch (name) {
            case "--tls-name" -> tlsNames.add(value);
            case "--set" -> assign(settings, value, "[A-Z][A-Z0-9_]*", "--set requires KEY=VALUE");
            case "--etcd-set" ->
                assign(
                        etcdSettings,
                        value,
                        "ETCD_[A-Z0-9_]*|" + RUNTIME_VARIABLE,
                        "--etcd-set requires ETCD_KEY=VALUE");
            case "--settings" -> takeSettings(value, workingDirectory);
            case "--role", "--forwarder", "--etcd-sha256" -> values.put(name, value.toLowerCase(Locale.ROOT));
            case "--tls-client" -> values.put(name, LocationUrlSchemes.inLowerCase(value));
            case "--tls-authority" ->
                values.put(
                        name,
                        value.matches("[^/:][^:]*")
                                ? workingDirectory + "/" + value
                                : LocationUrlSchemes.inLowerCase(value));
            case "--etcd" -> {
                values.put(
                        name,
                        value.matches("v\\d+\\.\\d+\\.\\d+")
                                ? value.substring(1)
                                : LocationUrlSchemes.inLowerCase(value));
                values.remove("--etcd-sha256");
            }
            case "--restart-etcd" -> {
                values.put(name, value);
                if (!value.matches("[0-9]+[sm]")) {
                    malformed.add("--restart-etcd requires a limit such as 5m");
                }
            }
            default -> values.put(name, value);
        }
    }

    private void takeSettings(String text, String workingDirectory) {
        try {
            for (String setting : splitter.apply(text)) {
                take(StackSettingsValidator.optionFor(setting), setting, workingDirectory);
            }
        } catch (IllegalArgumentException e) {
            malformed.add("wrong settings: " + e.getMessage());
        }
    }

    private void assign(Map<String, String> pairs, String pair, String key, String requirement) {
        String[] parts = pair.split("=", 2);
        if (parts.length < 2 || !parts[0].matches(key)) {
            malformed.add(requirement + ", not " + pair.replaceFirst("(?s)([=:]).+", "$1***"));
            return;
        }
        pairs.remove(parts[0]);
        if (parts[1].isEmpty()) {
            emptied.add(parts[0]);
        } else {
            pairs.put(parts[0], SizeSettingParser.isSize(parts[0]) ? SizeSettingParser.inBytes(parts[1]) : parts[1]);
        }
    }

    /** The words that {@code --again} repeats. The checksum replaces the given one: it may be the one that the release publishes. */
    public List<String> toStore(Optional<String> etcdChecksum) {
        List<String> words = new ArrayList<>();
        for (String name : STORED_VALUES) {
            Optional<String> value = name.equals("--etcd-sha256") ? etcdChecksum : value(name);
            value.ifPresent(it -> words.addAll(List.of(name, it)));
        }
        tlsNames.forEach(name -> words.addAll(List.of("--tls-name", name)));
        settings.forEach((key, value) -> words.addAll(List.of("--set", key + "=" + value)));
        etcdSettings.forEach((key, value) -> words.addAll(List.of("--etcd-set", key + "=" + value)));
        words.addAll(STORED_FLAGS.stream().filter(flags::contains).toList());
        return words;
    }

    /** The stored options by name, except those that are lines of a settings file. */
    public Map<String, String> byName() {
        Map<String, String> all = new HashMap<>();
        STORED_VALUES.forEach(name -> value(name).ifPresent(it -> all.put(name, it)));
        STORED_FLAGS.stream().filter(flags::contains).forEach(name -> all.put(name, "on"));
        if (!tlsNames.isEmpty()) {
            all.put("--tls-name", String.join(",", tlsNames));
        }
        return all;
    }

    Optional<String> value(String name) {
        return Optional.ofNullable(values.get(name)).filter(value -> !value.isEmpty());
    }

    public Optional<String> firstUnknown() {
        return unknown.stream().findFirst();
    }

    List<String> malformed() {
        return Collections.unmodifiableList(malformed);
    }

    public NodeRole role() {
        return switch (value("--role").orElse("")) {
            case "proxy" -> NodeRole.PROXY;
            case "once" -> NodeRole.ONCE;
            default -> NodeRole.MEMBER;
        };
    }

    public boolean isProxy() {
        return role() == NodeRole.PROXY;
    }

    Optional<ProxyForwarder> forwarder() {
        return Stream.of(ProxyForwarder.values())
                .filter(it -> it.name().equalsIgnoreCase(value("--forwarder").orElse("")))
                .findFirst();
    }

    public Optional<String> group() {
        return value("--group");
    }

    /** A version, or the source of an archive. */
    public Optional<String> etcd() {
        return value("--etcd");
    }

    public Optional<String> etcdVersion() {
        return etcd().filter(text -> text.matches("[0-9.]+"));
    }

    public Optional<String> etcdChecksum() {
        return value("--etcd-sha256");
    }

    public Optional<String> clusterToken() {
        return value("--cluster-token");
    }

    /** A device, or {@code auto}. */
    public Optional<String> dataDevice() {
        return value("--data-device").filter(device -> !device.equals("none") && !isProxy());
    }

    public Optional<String> tlsAuthority() {
        return value("--tls-authority");
    }

    public Optional<String> tlsClient() {
        return value("--tls-client");
    }

    boolean declinesTls() {
        return flags.contains("--no-tls");
    }

    /** Whether these options say if clients use TLS. With their own certificates, operators set the scheme. A proxy has no choice. */
    public boolean choosesTls() {
        return isProxy()
                || declinesTls()
                || tlsAuthority().isPresent()
                || Stream.of("ETCD_AWS_ETCD_CLIENT_SCHEME", "ETCD_CLIENT_SCHEME")
                        .anyMatch(name -> setting(name).isPresent());
    }

    public List<String> tlsNames() {
        return List.copyOf(tlsNames);
    }

    public Optional<String> auditLog() {
        return value("--audit-log");
    }

    /** {@code STACK/RESOURCE}. */
    public Optional<String> signal() {
        return value("--signal").filter(signal -> signal.contains("/"));
    }

    /** Such as {@code 5m}. */
    public Optional<String> restartLimit() {
        return value("--restart-etcd");
    }

    /** The stage that decides the schemes in all settings. What is stored keeps the schemes that were given. */
    public Optional<TlsStage> tlsStage() {
        return TlsStageSettings.namedIn(settings);
    }

    public Map<String, String> settings() {
        return inStage(settings);
    }

    private Map<String, String> inStage(Map<String, String> given) {
        return tlsStage().map(stage -> TlsStageSettings.in(stage, given)).orElse(Collections.unmodifiableMap(given));
    }

    public Map<String, String> etcdSettings() {
        return inStage(etcdSettings);
    }

    /** A value of {@code --set}, as the units will see it. */
    public Optional<String> setting(String key) {
        return Optional.ofNullable(settings().get(key))
                .map(EnvironmentFileBuilder::withoutOwnQuotes)
                .filter(value -> !value.isEmpty());
    }

    /** Adds a setting that these options do not {@linkplain #mentions mention}. It is stored like one of {@code --set}. */
    public void setDefault(String key, String value) {
        if (!mentions(key)) {
            settings.put(key, value);
        }
    }

    /** Whether these options give a setting a value, or remove it with an empty one. */
    public boolean mentions(String key) {
        return settings.containsKey(key) || emptied.contains(key);
    }

    /** A value of {@code --etcd-set}, as etcd will see it. */
    public Optional<String> etcdSetting(String key) {
        return Optional.ofNullable(etcdSettings().get(key))
                .map(EnvironmentFileBuilder::withoutOwnQuotes)
                .filter(value -> !value.isEmpty());
    }

    /**
     * Whether these options have all settings of etcd, so that those of its unit must not count. That is true for a member that is taken
     * over, and for the line that sets up its replacement. Only a takeover derives both of these settings.
     */
    public boolean describesMember() {
        return setting(PEERS_FILE_SETTING).equals(Optional.of(NodePaths.STATE_PEERS_FILE))
                && etcdSetting(CLIENT_URLS).isPresent()
                && !isProxy();
    }

    /** Whether a file is the peers file, which etcd can also read as its configuration file. */
    boolean isPeersFile(String path) {
        return Set.of(NodePaths.PEERS_FILE, NodePaths.STATE_PEERS_FILE).contains(path)
                || setting(PEERS_FILE_SETTING).equals(Optional.of(path));
    }

    public String dataDirectory() {
        return setting("ETCD_AWS_ETCD_DATA_DIR").orElse(NodePaths.DATA);
    }

    /** Where etcd writes, outside the usual data directory. It makes the directory of its write-ahead log by renaming another one. */
    public List<String> otherDirectories() {
        Stream<String> parents = Stream.of("ETCD_WAL_DIR", "ETCD_LOG_OUTPUTS")
                .flatMap(name -> Stream.of(etcdSetting(name).orElse("").split(",")))
                .map(path -> path.replaceFirst("/[^/]+/*$", ""));
        return isProxy()
                ? List.of()
                : Stream.concat(Stream.of(dataDirectory()), parents)
                        .filter(path -> path.matches("/(?!dev(/|$))\\P{Cntrl}+")
                                && !(path + "/").startsWith(NodePaths.DATA + "/"))
                        .distinct()
                        .toList();
    }

    public boolean wantsSessionManager() {
        return flags.contains("--session-manager");
    }

    public boolean wantsEc2Clock() {
        return flags.contains("--ec2-clock");
    }

    public boolean wantsMetrics() {
        return flags.contains("--metrics");
    }

    public boolean takesOver() {
        return flags.contains(TAKE_OVER);
    }

    public boolean starts() {
        return !flags.contains("--no-start");
    }
}
