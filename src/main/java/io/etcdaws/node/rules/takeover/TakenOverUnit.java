package io.etcdaws.node.rules.takeover;

import io.etcdaws.model.advice.Wording;
import io.etcdaws.model.etcd.Member;
import io.etcdaws.node.rules.setup.Layout;
import io.etcdaws.node.rules.setup.SettingChanges;
import io.etcdaws.node.rules.setup.SetupOptions;
import io.etcdaws.node.rules.setup.Units;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The files with which systemd runs an etcd that was taken over. The operator's unit stays as it is. One drop-in, the {@link #SWITCH},
 * decides whether etcd starts the old way or the new one, so a power failure never leaves a mixture.
 */
public final class TakenOverUnit {
    /** Its name puts it after the operator's drop-ins. */
    public static final String SWITCH = Layout.UNITS + "/etcd.service.d/zz-etcd-aws.conf";

    /** The record of a takeover that is under way. */
    public static final String UNFINISHED = Layout.CONFIGURATION + "/take-over.unfinished";

    public static final String RUNTIME_SETTINGS = Layout.CONFIGURATION + "/etcd-runtime.env";

    /** In the directory {@code member}, so that it goes when the data is replaced. A new member must have the name in the peers file. */
    public static final String MEMBER_FILE = "/member/etcd-aws-member.env";

    /** The old unit may read a file at the usual path, which therefore stays until the end. */
    static final String PEERS_FILE = Layout.STATE + "/etcd-peers";

    static final String PEERS_FILE_SETTING = "ETCD_AWS_PEERS_FILE_PATH";

    /** A new instance does not get these settings, because its peers file has its own URLs. */
    static final String OF_THIS_MEMBER = "ETCD_(LISTEN|ADVERTISE)_(PEER|CLIENT)_URLS|" + PEERS_FILE_SETTING;

    private static final String OF_THE_RUNTIME =
            "GO(MAXPROCS|GC|MEMLIMIT|DEBUG|TRACEBACK)|GRPC_\\w+|SSL_CERT_(FILE|DIR)|TZ|(?i:(https?|no)_proxy)";

    private TakenOverUnit() {}

    /** The content of the switch, around the drop-in that all other members have. Only the option for metrics opens another port. */
    public static String dropIn(String usual, SetupOptions options) {
        String kept = options.wantsMetrics()
                ? usual
                : usual.replaceFirst("(#.*\n)*Environment=ETCD_LISTEN_METRICS_URLS=.*\n", "");
        return """
                # This etcd was taken over. Its unit no longer sets its command or its variables: see /etc/etcd-aws/etcd.env.
                [Service]
                Type=notify
                WorkingDirectory=/
                Environment=
                EnvironmentFile=
                ExecStart=
                # systemd finds the program in /usr/local/bin or /usr/bin.
                ExecStart=etcd

                """
                + kept.replace("EnvironmentFile=-" + Layout.PEERS_FILE, "EnvironmentFile=-" + PEERS_FILE)
                + "\n# These override the peers file, so that the member keeps its name and its URLs.\n"
                + Stream.of(
                                RUNTIME_SETTINGS,
                                Layout.ETCD_SETTINGS,
                                options.dataDirectory().replace("%", "%%") + MEMBER_FILE)
                        .map(file -> "EnvironmentFile=-" + file + "\n")
                        .collect(Collectors.joining());
    }

    /** By path, the files that let {@code etcd.service} take the place of a unit with another name. Only one of the two can start. */
    public static Map<String, String> replacing(String unit) {
        return unit.equals(Units.ETCD)
                ? Map.of()
                : new TreeMap<>(
                        Map.of(
                                Layout.UNITS + "/" + unit + ".d/zz-etcd-aws.conf",
                                "# etcd.service has taken the place of this unit.\n[Unit]\nConditionPathExists=!"
                                        + SWITCH + "\n",
                                Layout.UNITS + "/" + Units.ETCD,
                                "[Unit]\nDescription=etcd, a distributed key-value store\nConditionPathExists=" + SWITCH
                                        + "\n\n[Service]\nExecStart=etcd\nLimitNOFILE=65536\nOOMScoreAdjust=-500\n\n[Install]\nWantedBy=multi-user.target\n"));
    }

    /** Why a later run of setup must not make these changes. Such a run may have the line for new instances, which lacks what was kept. */
    public static Optional<Wording> whyFatal(SettingChanges changes) {
        List<String> dropped = changes.before().keySet().stream()
                .filter(name -> name.matches(OF_THIS_MEMBER) && !changes.after().containsKey(name))
                .sorted()
                .toList();
        return dropped.isEmpty()
                ? Optional.empty()
                : Optional.of(Wording.unchanged("this member was taken over, and would lose "
                        + String.join(", ", dropped) + ". Use --again to keep the options of the last run"));
    }

    /** Whether systemd has started a process with the {@link #SWITCH}, which gives it the state directory of etcd-aws. */
    public static boolean hasStarted(Map<String, String> environment) {
        return List.of(environment.getOrDefault("STATE_DIRECTORY", "").split(":"))
                .contains(Layout.STATE);
    }

    /** The variables that are no options of etcd, but change how it runs. */
    public static Map<String, String> ofRuntime(Map<String, String> environment) {
        Map<String, String> kept = new TreeMap<>(environment);
        kept.keySet().removeIf(name -> !name.matches(OF_THE_RUNTIME));
        return kept;
    }

    public static Map<String, String> ofMember(Member member) {
        return new TreeMap<>(Map.of(
                "ETCD_NAME",
                member.name(),
                "ETCD_INITIAL_ADVERTISE_PEER_URLS",
                String.join(",", member.peerUrlTexts())));
    }
}
