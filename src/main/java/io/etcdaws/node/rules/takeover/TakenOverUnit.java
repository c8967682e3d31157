package io.etcdaws.node.rules.takeover;

import io.etcdaws.model.advice.ProblemText;
import io.etcdaws.model.etcd.Member;
import io.etcdaws.node.rules.setup.NodePaths;
import io.etcdaws.node.rules.setup.SettingChanges;
import io.etcdaws.node.rules.setup.SetupOptions;
import io.etcdaws.node.rules.setup.SystemdUnits;
import io.etcdaws.node.rules.setup.UnitOverride;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The files with which systemd runs an etcd that was taken over. The operator's unit stays as it is. One drop-in, the {@link #SWITCH},
 * decides whether etcd starts the old way or the new one, so a power failure never leaves a mixture.
 */
public final class TakenOverUnit {
    /** Its name puts it after the operator's drop-ins. */
    public static final String SWITCH = NodePaths.UNITS + "/etcd.service.d/zz-etcd-aws.conf";

    /** The record of a takeover that is under way. */
    public static final String UNFINISHED = NodePaths.CONFIGURATION + "/take-over.unfinished";

    /** Release 0.5.0 has put the variables of the Go runtime there. */
    private static final String RUNTIME_SETTINGS = NodePaths.CONFIGURATION + "/etcd-runtime.env";

    /** In the directory {@code member}, so that it goes when the data is replaced. A new member must have the name in the peers file. */
    public static final String MEMBER_FILE = "/member/etcd-aws-member.env";

    private static final String OF_THIS_MEMBER =
            "ETCD_(LISTEN|ADVERTISE)_(PEER|CLIENT)_URLS|" + SetupOptions.PEERS_FILE_SETTING;

    private TakenOverUnit() {}

    /** The content of the switch, around that of the usual drop-in. */
    public static String dropIn(String usual, SetupOptions options) {
        return UnitOverride.of(
                        usual,
                        options,
                        List.of(RUNTIME_SETTINGS, NodePaths.ETCD_SETTINGS, options.dataDirectory() + MEMBER_FILE))
                + "# systemd sets this by itself from version 240 on.\nEnvironment=STATE_DIRECTORY=" + NodePaths.STATE
                + "\n";
    }

    /** An empty file there masks a unit, and leaves the operator's file in place. */
    public static String maskOf(String unit) {
        return "/etc/systemd/system.control/" + unit;
    }

    /** By path, the files that let {@code etcd.service} take the place of a unit with another name. Only one of the two can start. */
    public static Map<String, String> replacing(String unit) {
        return unit.equals(SystemdUnits.ETCD)
                ? Map.of()
                : new TreeMap<>(
                        Map.of(
                                NodePaths.UNITS + "/" + unit + ".d/zz-etcd-aws.conf",
                                "# etcd.service has taken the place of this unit.\n[Unit]\nConditionPathExists=!"
                                        + SWITCH + "\n",
                                NodePaths.UNITS + "/" + SystemdUnits.ETCD,
                                "[Unit]\nDescription=etcd, a distributed key-value store\nConditionPathExists=" + SWITCH
                                        + "\n\n[Service]\nExecStart=etcd\nLimitNOFILE=65536\nOOMScoreAdjust=-500\n\n[Install]\nWantedBy=multi-user.target\n"));
    }

    /** Why a later run of setup must not make these changes. Such a run may have the line for new instances, which lacks what was kept. */
    public static Optional<ProblemText> whyFatal(SettingChanges changes) {
        List<String> dropped = changes.before().keySet().stream()
                .filter(name -> name.matches(OF_THIS_MEMBER) && !changes.after().containsKey(name))
                .sorted()
                .toList();
        return dropped.isEmpty()
                ? Optional.empty()
                : Optional.of(ProblemText.unchanged("this member was taken over, and would lose "
                        + String.join(", ", dropped) + ". Use --again to keep the options of the last run"));
    }

    /** Whether systemd has started a process with the {@link #SWITCH}, which gives it the state directory of etcd-aws. */
    public static boolean hasStarted(Map<String, String> environment) {
        return List.of(environment.getOrDefault("STATE_DIRECTORY", "").split(":"))
                .contains(NodePaths.STATE);
    }

    /** The variables that change how etcd runs. A number of threads that is Go's default would not fit the next instance type. */
    public static Map<String, String> ofRuntime(Map<String, String> environment, String processors) {
        Map<String, String> kept = new TreeMap<>(environment);
        kept.keySet().removeIf(name -> !name.matches(SetupOptions.RUNTIME_VARIABLE));
        kept.remove("GOMAXPROCS", processors);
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
