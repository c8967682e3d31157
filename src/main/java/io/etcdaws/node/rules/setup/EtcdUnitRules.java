package io.etcdaws.node.rules.setup;

import static io.etcdaws.node.rules.setup.InstalledUnit.USUAL_DROP_IN;
import static io.etcdaws.node.rules.setup.InstalledUnit.found;

import io.etcdaws.model.advice.EtcdAwsCommand;
import io.etcdaws.model.advice.ExternalCommand;
import io.etcdaws.model.advice.Fix;
import io.etcdaws.model.advice.Problem;
import io.etcdaws.model.advice.ProblemText;
import io.etcdaws.model.etcd.EtcdOption;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Decides whether etcd would follow the peers file with the units of a machine, and whether one of them would run a second etcd.
 *
 * @param wasOverridden whether an earlier run has written the {@link UnitOverride}
 */
public record EtcdUnitRules(
        SetupOptions options, TlsMode tls, NodeState state, ProgramLocation location, boolean wasOverridden) {
    /** What {@code setup} does with {@code etcd.service}. */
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

    /** Where etcd's program is. */
    public enum ProgramLocation {
        /** It is in {@link NodePaths#BINARIES}, or this run installs it there. */
        OWN,
        /** It is at {@link NodePaths#PACKAGED_ETCD}, and there is an {@code etcd.service}. */
        PACKAGED,
        PACKAGED_WITHOUT_UNIT,
        /** It is in neither place. A unit may run it from another directory. */
        UNKNOWN;

        /** Whether the machine gets the {@code etcd.service} of etcd-aws. */
        public boolean needsUnit() {
            return this == OWN || this == PACKAGED_WITHOUT_UNIT;
        }
    }

    private static final String ALWAYS_IN_PEERS_FILE =
            "initial-cluster(?:-state)?|discovery(?:-srv)?|force-new-cluster";
    private static final String IN_EXTENDED_PEERS_FILE =
            "data-dir|initial-cluster-token|initial-advertise-peer-urls|listen-(?:peer|client)-urls|advertise-client-urls";
    private static final Pattern OTHER_START =
            Pattern.compile("\\b(ETCD_DISCOVERY(?:_SRV)?(?==[\"']?\\w)|ETCD_FORCE_NEW_CLUSTER(?==[\"']?[1tT]))");
    private static final Pattern OF_PEERS_FILE = Pattern.compile("\\b(ETCD_(?:NAME|DATA_DIR|INITIAL_\\w+))");
    private static final Pattern LISTEN_URLS =
            Pattern.compile("(?i)listen[-_](?:client|peer)[-_]urls[\"']?[=: ]+(\\S+)");
    private static final Pattern ASSIGNED = Pattern.compile("(?m)^(\\w+)=");
    private static final Pattern PORT = Pattern.compile(":(\\d+)");
    private static final Pattern CERTIFICATE = Pattern.compile("(?i)cert[-_]file\"?[=: ] *[\"']?[\\w/]");
    private static final String IGNORED = "etcd would not follow the peers file, because ";

    /** The others are the units with other names that run etcd now, or at the next boot. */
    public Decision decide(InstalledUnit unit, List<InstalledUnit> others) {
        return others.stream()
                .filter(this::isRival)
                .findFirst()
                .map(EtcdUnitRules::refuseRival)
                .orElseGet(() -> decideAlone(unit));
    }

    /**
     * Whether even a unit that follows the peers file is overridden. The options of a member that was taken over have all of etcd's
     * settings, so the unit must add none. An earlier override stays, so that etcd's settings do not change. And a packaged etcd without
     * a unit gets that of etcd-aws, whose command names {@link NodePaths#BINARIES}.
     */
    private boolean requiresOverride() {
        return options.describesMember() || wasOverridden || location == ProgramLocation.PACKAGED_WITHOUT_UNIT;
    }

    /**
     * A rival's etcd would take the ports at the next boot, and serve an empty cluster. A second cluster on other ports is allowed. So is
     * the old unit of a member that the operator switches to {@code etcd.service} by hand.
     */
    private boolean isRival(InstalledUnit other) {
        if (state == NodeState.OWN_MEMBER || (state == NodeState.FOREIGN_MEMBER && !requiresOverride())) {
            return false;
        }
        List<String> listening = found(LISTEN_URLS, other.startWithFiles());
        List<String> ports = List.of(
                options.setting("ETCD_AWS_ETCD_CLIENT_PORT").orElse("2379"),
                options.setting("ETCD_AWS_ETCD_PEER_PORT").orElse("2380"));
        return found(PORT, listening.isEmpty() ? ":2379 :2380" : String.join(" ", listening)).stream()
                .anyMatch(ports::contains);
    }

    private static Decision refuseRival(InstalledUnit rival) {
        return refuse(
                rival.name() + " runs another etcd on the same ports, which could serve a second cluster",
                Fix.of("if that etcd is a member of your cluster, run this while it runs", EtcdAwsCommand.TAKE_OVER)
                        .then(Fix.of("if nobody needs that etcd, run", ExternalCommand.disable(rival.name()))));
    }

    private Decision decideAlone(InstalledUnit unit) {
        Optional<String> cause = whyIgnored(unit, USUAL_DROP_IN).map(it -> IGNORED + it);
        if (cause.isPresent() && state == NodeState.FOREIGN_MEMBER) {
            return refuse(
                    cause.get(),
                    Fix.of("to keep this member and its settings, run this while etcd runs", EtcdAwsCommand.TAKE_OVER)
                            .then("if nobody needs the data, stop etcd, and rename the directory member in "
                                    + options.dataDirectory()));
        }
        if (requiresOverride()) {
            return override(unit, Optional.empty());
        }
        if (cause.isEmpty()) {
            return refuseConflict(unit).orElse(new Decision.Accept(false, cause));
        }
        String remedy = "remove that from the unit, and give etcd's other settings with --etcd-set";
        if (state == NodeState.OWN_MEMBER) {
            return refuseConflict(unit)
                    .orElse(new Decision.Accept(
                            false,
                            cause.map(it -> it + ". This member could start a second cluster if it loses its data, so "
                                    + remedy)));
        }
        if (CERTIFICATE.matcher(unit.startWithFiles()).find()
                && !tls.isOn()
                && options.etcdSetting("ETCD_CERT_FILE").isEmpty()
                && options.etcdSetting("ETCD_PEER_CERT_FILE").isEmpty()) {
            return refuse(
                    cause.get() + ". Without the unit's settings, etcd would have no certificate", Fix.of(remedy));
        }
        String loss = ". So the unit's command and variables no longer count: give etcd's settings with --etcd-set";
        return override(unit, cause.map(it -> it + loss));
    }

    /** etcd exits if it gets an option as a flag and as a variable. {@code setup} gives it all settings as variables. */
    private Optional<Decision> refuseConflict(InstalledUnit unit) {
        String settings = SettingsFiles.of(options, tls, ProxyForwarder.NONE).get(NodePaths.ETCD_SETTINGS);
        Set<String> variables = new HashSet<>(found(ASSIGNED, Objects.requireNonNull(settings)));
        variables.addAll(List.of("ETCD_DATA_DIR", MetricsUrl.VARIABLE));
        return flagsBeside(variables, unit, USUAL_DROP_IN)
                .findFirst()
                .map(flag -> refuse(
                        "etcd would exit, because " + SystemdUnits.ETCD + " gives it the flag --" + flag
                                + ", and setup gives it the variable " + EtcdOption.variableOf(flag),
                        Fix.of("remove the flag from the unit, and give its value with --etcd-set")));
    }

    /** Returns the flags that etcd gets together with one of these variables. With a configuration file, it ignores both. */
    private static Stream<String> flagsBeside(Set<String> variables, InstalledUnit unit, String addedDropIn) {
        return unit.flagsOfEtcd(addedDropIn).stream()
                .filter(_ -> unit.configurationFiles(addedDropIn).isEmpty())
                .filter(flag -> variables.contains(EtcdOption.variableOf(flag)))
                .filter(flag -> !unit.mayUnset(EtcdOption.variableOf(flag), addedDropIn));
    }

    private Decision override(InstalledUnit unit, Optional<String> warning) {
        Optional<String> cause = whyIgnored(unit, UnitOverride.FILE);
        if (cause.isPresent()) {
            return refuse(
                    IGNORED + cause.get(),
                    Fix.of("remove that from the drop-in, which sorts after "
                            + InstalledUnit.nameOf(UnitOverride.FILE)));
        }
        if (location == ProgramLocation.UNKNOWN) {
            return refuse(
                    "there is no etcd in " + NodePaths.BINARIES + " or /usr/bin",
                    Fix.of("install etcd, link it there, or add --etcd VERSION"));
        }
        return new Decision.Accept(true, warning);
    }

    private static Decision refuse(String cause, Fix fix) {
        return new Decision.Refuse(new Problem(ProblemText.unchanged(cause), fix));
    }

    private Optional<String> whyIgnored(InstalledUnit unit, String addedDropIn) {
        String start = unit.start(addedDropIn);
        boolean isExtended =
                options.setting("ETCD_AWS_PEERS_FILE_EXTENDED").orElse("true").matches("(?i)true|yes|on|1");
        Pattern flags = Pattern.compile("(?m)(?:^|[\\s\"'=])(--?(?:" + ALWAYS_IN_PEERS_FILE
                + (isExtended ? "|" + IN_EXTENDED_PEERS_FILE : "") + "))(?![\\w-])");
        List<String> files = unit.variableFiles(addedDropIn);
        int peers = Math.max(files.lastIndexOf(NodePaths.PEERS_FILE), files.lastIndexOf(NodePaths.STATE_PEERS_FILE));
        List<String> configurations = unit.configurationFiles(addedDropIn);
        return Stream.of(
                        configurations.stream()
                                .filter(it -> !options.isPeersFile(it))
                                .map(it -> "gives it the configuration file " + it),
                        found(flags, start).stream().map(it -> "gives it the flag " + it),
                        flagsBeside(Set.of("ETCD_NAME"), unit, addedDropIn).map(it -> "gives it the flag --" + it),
                        found(OTHER_START, start).stream().map(it -> "sets " + it),
                        found(OF_PEERS_FILE, String.join(" ", unit.valuesOf("UnsetEnvironment", addedDropIn))).stream()
                                .map(it -> "unsets " + it),
                        files.stream()
                                .skip(peers + 1L)
                                .filter(file -> unit.textOf(file).contains("ETCD_INITIAL_CLUSTER"))
                                .map(file -> "overrides the initial cluster with " + file),
                        peers < 0 && configurations.isEmpty() && files.stream().noneMatch(options::isPeersFile)
                                ? Stream.of("has a drop-in that empties EnvironmentFile=")
                                : Stream.<String>empty())
                .flatMap(causes -> causes)
                .findFirst()
                .map(it -> SystemdUnits.ETCD + " " + it);
    }
}
