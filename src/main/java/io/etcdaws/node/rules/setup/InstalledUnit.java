package io.etcdaws.node.rules.setup;

import io.etcdaws.model.advice.EtcdAwsCommand;
import io.etcdaws.model.advice.ExternalCommand;
import io.etcdaws.model.advice.Fix;
import io.etcdaws.model.advice.Problem;
import io.etcdaws.model.advice.ProblemText;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A unit that an operator or a package has installed. Decides whether etcd would follow the peers file with it, or whether it would run a
 * second etcd.
 *
 * @param unit the path of its file; empty if there is none, or if {@code setup} replaces it
 * @param dropIns the paths of its drop-ins, apart from those of etcd-aws
 * @param texts by path, the content of those files and of the {@link #namedFiles}
 */
public record InstalledUnit(Optional<String> unit, List<String> dropIns, Map<String, String> texts) {
    /** What {@code setup} does with the unit. */
    public sealed interface Decision {
        /** If it overrides the unit, it writes the {@link UnitOverride}. */
        record Accept(boolean overrides, Optional<String> warning) implements Decision {}

        record Refuse(Problem problem) implements Decision {}
    }

    /** What is on the machine before this run. */
    public enum NodeState {
        WITHOUT_DATA,
        /** It has a member's data, and {@code setup} has not run. */
        FOREIGN_MEMBER,
        OWN_MEMBER
    }

    private static final String ALWAYS_IN_PEERS_FILE =
            "initial-cluster(?:-state)?|discovery(?:-srv)?|force-new-cluster";
    private static final String IN_EXTENDED_PEERS_FILE =
            "data-dir|initial-cluster-token|initial-advertise-peer-urls|listen-(?:peer|client)-urls|advertise-client-urls";
    private static final Pattern OTHER_START =
            Pattern.compile("\\b(ETCD_DISCOVERY(?:_SRV)?(?==[\"']?\\w)|ETCD_FORCE_NEW_CLUSTER(?==[\"']?[1tT]))");
    private static final Pattern CONFIGURATION_FILE =
            Pattern.compile("(?:-config-file(?:=|\\s+)|\\bETCD_CONFIG_FILE=)[\"']?([^\\s;\"']+)");
    private static final Pattern OF_PEERS_FILE = Pattern.compile("\\b(ETCD_(?:NAME|DATA_DIR|INITIAL_\\w+))");
    private static final Pattern ETCD_SERVER = Pattern.compile(
            "(?:^[-@:+!]*(?:\\S*/)?|bin/)etcd(?:-v?[\\d.]+)?(?!\\s+(?:gateway|grpc-proxy))(?:[\\s\"']|$)");
    private static final Pattern LISTEN_URLS =
            Pattern.compile("(?i)listen[-_](?:client|peer)[-_]urls[\"']?[=: ]+(\\S+)");
    private static final Pattern PORT = Pattern.compile(":(\\d+)");
    private static final Pattern CERTIFICATE = Pattern.compile("(?i)cert[-_]file\"?[=: ] *[\"']?[\\w/]");
    private static final String USUAL_DROP_IN = NodePaths.UNITS + "/" + SystemdUnits.DROP_IN;

    /** The files of variables, scripts and configuration files that the {@link #texts} name so far. */
    public List<String> namedFiles() {
        return Stream.of(
                        variableFiles(USUAL_DROP_IN),
                        scripts(USUAL_DROP_IN),
                        found(CONFIGURATION_FILE, start(USUAL_DROP_IN)))
                .flatMap(List::stream)
                .filter(path -> path.startsWith("/") && !isOwn(path))
                .toList();
    }

    /** The override is required if the options describe the member, if an earlier run has written it, or if no unit names the program. */
    public Decision decide(SetupOptions options, TlsMode tls, NodeState state, boolean requiresOverride) {
        Optional<String> cause =
                whyIgnored(USUAL_DROP_IN, options).map(it -> "etcd would not follow the peers file, because " + it);
        if (cause.isPresent() && state == NodeState.FOREIGN_MEMBER) {
            return refuse(cause.get(), fixForForeignData(options));
        }
        if (requiresOverride) {
            return override(options, Optional.empty());
        }
        if (cause.isEmpty()) {
            return new Decision.Accept(false, cause);
        }
        String remedy = "remove that from the unit, and give etcd's other settings with --etcd-set";
        if (state == NodeState.OWN_MEMBER) {
            return new Decision.Accept(
                    false,
                    cause.map(it ->
                            it + ". This member could start a second cluster if it loses its data, so " + remedy));
        }
        if (hasCertificate()
                && !tls.isOn()
                && options.etcdSetting("ETCD_CERT_FILE").isEmpty()
                && options.etcdSetting("ETCD_PEER_CERT_FILE").isEmpty()) {
            return refuse(
                    cause.get() + ". Without the unit's settings, etcd would have no certificate", Fix.of(remedy));
        }
        return override(
                options,
                cause.map(
                        it -> it
                                + ". So the unit's command and variables no longer count: give etcd's settings with --etcd-set"));
    }

    /** Returns whether it starts a member of etcd. */
    public boolean runsEtcd() {
        return valuesOf("ExecStart", USUAL_DROP_IN).stream()
                .anyMatch(it -> ETCD_SERVER.matcher(it).find());
    }

    /**
     * For a unit with another name that {@link #runsEtcd}, and is enabled or running. Its etcd would take the ports at the next boot, and
     * serve an empty cluster. A second cluster on other ports is allowed.
     */
    public Optional<Problem> asRival(String name, SetupOptions options, NodeState state) {
        List<String> listening = found(LISTEN_URLS, startWithFiles());
        List<String> ports = List.of(
                options.setting("ETCD_AWS_ETCD_CLIENT_PORT").orElse("2379"),
                options.setting("ETCD_AWS_ETCD_PEER_PORT").orElse("2380"));
        boolean sharesPort = found(PORT, listening.isEmpty() ? ":2379 :2380" : String.join(" ", listening)).stream()
                .anyMatch(ports::contains);
        if (!sharesPort
                || state == NodeState.OWN_MEMBER
                || (state == NodeState.FOREIGN_MEMBER && !options.describesMember())) {
            return Optional.empty();
        }
        Fix disabling = Fix.of("if nobody needs that etcd, run", ExternalCommand.disable(name));
        return Optional.of(new Problem(
                ProblemText.unchanged(
                        name + " runs another etcd on the same ports, which could serve a second cluster"),
                Fix.of("if that etcd is a member of your cluster, run this while it runs", EtcdAwsCommand.TAKE_OVER)
                        .then(disabling)));
    }

    private static Fix fixForForeignData(SetupOptions options) {
        return Fix.of("to keep this member and its settings, run this while etcd runs", EtcdAwsCommand.TAKE_OVER)
                .then("if nobody needs the data, stop etcd, and rename the directory member in "
                        + options.dataDirectory());
    }

    private Decision override(SetupOptions options, Optional<String> warning) {
        return whyIgnored(UnitOverride.FILE, options)
                .map(it -> refuse(
                        "etcd would not follow the peers file, because " + it,
                        Fix.of("remove that from the drop-in, which sorts after " + nameOf(UnitOverride.FILE))))
                .orElse(new Decision.Accept(true, warning));
    }

    private static Decision refuse(String cause, Fix fix) {
        return new Decision.Refuse(new Problem(ProblemText.unchanged(cause), fix));
    }

    /** The argument is the drop-in that etcd-aws adds. */
    private Optional<String> whyIgnored(String own, SetupOptions options) {
        String start = start(own);
        boolean isExtended =
                options.setting("ETCD_AWS_PEERS_FILE_EXTENDED").orElse("true").matches("(?i)true|yes|on|1");
        Pattern flags = Pattern.compile("(?m)(?:^|[\\s\"'=])(--?(?:" + ALWAYS_IN_PEERS_FILE
                + (isExtended ? "|" + IN_EXTENDED_PEERS_FILE : "") + "))(?![\\w-])");
        List<String> files = variableFiles(own);
        int peers = Math.max(files.lastIndexOf(NodePaths.PEERS_FILE), files.lastIndexOf(NodePaths.STATE_PEERS_FILE));
        List<String> configurations = found(CONFIGURATION_FILE, start);
        return Stream.of(
                        configurations.stream()
                                .filter(it -> !options.isPeersFile(it))
                                .map(it -> "gives it the configuration file " + it),
                        found(flags, start).stream().map(it -> "gives it the flag " + it),
                        found(OTHER_START, start).stream().map(it -> "sets " + it),
                        found(OF_PEERS_FILE, String.join(" ", valuesOf("UnsetEnvironment", own))).stream()
                                .map(it -> "unsets " + it),
                        files.stream()
                                .skip(peers + 1L)
                                .filter(file -> textOf(file).contains("ETCD_INITIAL_CLUSTER"))
                                .map(file -> "overrides the initial cluster with " + file),
                        peers < 0 && configurations.isEmpty() && files.stream().noneMatch(options::isPeersFile)
                                ? Stream.of("has a drop-in that empties EnvironmentFile=")
                                : Stream.<String>empty())
                .flatMap(causes -> causes)
                .findFirst()
                .map(it -> SystemdUnits.ETCD + " " + it);
    }

    private boolean hasCertificate() {
        return CERTIFICATE.matcher(startWithFiles()).find();
    }

    /** The same as {@link #start}, with the content of a configuration file. */
    private String startWithFiles() {
        return Stream.concat(
                        Stream.of(start(USUAL_DROP_IN)), namedFiles().stream().map(this::textOf))
                .collect(Collectors.joining("\n"));
    }

    /** All text that can give etcd an option. */
    private String start(String own) {
        return Stream.of(
                        valuesOf("ExecStart", own).stream(),
                        valuesOf("Environment", own).stream(),
                        Stream.concat(variableFiles(own).stream(), scripts(own).stream())
                                .map(this::textOf))
                .flatMap(part -> part)
                .collect(Collectors.joining("\n"));
    }

    private List<String> variableFiles(String own) {
        return valuesOf("EnvironmentFile", own).stream()
                .map(it -> it.replaceFirst("^-", ""))
                .toList();
    }

    private List<String> scripts(String own) {
        return valuesOf("ExecStart", own).stream()
                .map(it -> it.replaceFirst("^[-@:+!]*(?:\\S*/(?:ba|da)?sh\\s+(?=/))?(\\S*).*", "$1"))
                .toList();
    }

    /** As systemd collects them: drop-ins count in the order of their names, and an empty value removes the earlier ones. */
    private List<String> valuesOf(String key, String own) {
        Stream<String> paths = Stream.concat(
                unit.stream(),
                Stream.concat(dropIns.stream(), Stream.of(own)).sorted(Comparator.comparing(InstalledUnit::nameOf)));
        String all = paths.map(path -> path.equals(own) ? essenceOf(own) : textOf(path))
                .collect(Collectors.joining("\n"));
        List<String> values = new ArrayList<>();
        for (String value : found(Pattern.compile("(?m)^\\h*" + key + "\\h*=(.*)"), all.replaceAll("\\\\\\R", " "))) {
            if (value.isBlank()) {
                values.clear();
            } else {
                values.add(value.strip());
            }
        }
        return values;
    }

    private static String essenceOf(String own) {
        return (own.equals(UnitOverride.FILE) ? "ExecStart=\nUnsetEnvironment=\nEnvironment=\nEnvironmentFile=\n" : "")
                + "EnvironmentFile=" + NodePaths.PEERS_FILE;
    }

    private static boolean isOwn(String path) {
        return List.of(NodePaths.PEERS_FILE, NodePaths.STATE_PEERS_FILE, NodePaths.ETCD_SETTINGS)
                .contains(path);
    }

    /** Without comments. */
    private String textOf(String path) {
        return texts.getOrDefault(path, "").replaceAll("(?m)^\\h*[#;].*\\R?", "");
    }

    private static String nameOf(String path) {
        return path.substring(path.lastIndexOf('/') + 1);
    }

    private static List<String> found(Pattern pattern, String text) {
        return pattern.matcher(text).results().map(it -> it.group(1)).toList();
    }
}
