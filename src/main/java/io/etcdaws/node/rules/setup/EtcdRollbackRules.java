package io.etcdaws.node.rules.setup;

import io.etcdaws.model.advice.EtcdAwsCommand;
import io.etcdaws.model.advice.ExternalCommand;
import io.etcdaws.model.advice.Fix;
import io.etcdaws.model.advice.ManualPage;
import io.etcdaws.model.etcd.EtcdVersion;
import java.util.List;
import java.util.Optional;

/** Decides whether the old etcd is put back after a restart. etcd is watched first, because it may be healthy for a moment, and then exit. */
public final class EtcdRollbackRules {
    /** There is one look per second. */
    static final int LOOKS_IN_A_ROW = 10;

    static final int MOST_LOOKS = 30;

    /** One look at etcd's unit. The process is 0 if there is none. */
    public record Look(long process, boolean active) {}

    public enum Verdict {
        LOOK_AGAIN,
        SUCCEEDED,
        /** The new etcd runs, but is not healthy. The old version may be unable to read data that the new one has used. */
        KEEP_NEW,
        /** The old etcd still runs. */
        PUT_FILES_BACK,
        /** An etcd that does not stay up serves nobody, so it can restart at once. */
        PUT_FILES_BACK_AND_RESTART
    }

    private EtcdRollbackRules() {}

    /** The looks begin when the restart has ended, healthy or not. There is at least one. */
    public static Verdict after(boolean healthy, long oldProcess, List<Look> looks) {
        Look last = looks.getLast();
        if (last.process() == oldProcess && last.active()) {
            return Verdict.PUT_FILES_BACK;
        }
        if (looks.size() < LOOKS_IN_A_ROW) {
            return Verdict.LOOK_AGAIN;
        }
        List<Look> latest = looks.subList(looks.size() - LOOKS_IN_A_ROW, looks.size());
        if (last.active() && latest.stream().allMatch(last::equals)) {
            return healthy ? Verdict.SUCCEEDED : Verdict.KEEP_NEW;
        }
        return looks.size() >= MOST_LOOKS || latest.stream().noneMatch(Look::active)
                ? Verdict.PUT_FILES_BACK_AND_RESTART
                : Verdict.LOOK_AGAIN;
    }

    /**
     * Whether a run that ends without a verdict may put its files back. Another etcd than that of its start may have used them.
     *
     * @param restarting whether the run has asked for a restart, so that a new etcd may be starting
     */
    public static boolean isPossible(long oldProcess, Look now, boolean restarting) {
        return now.process() == oldProcess || !(now.active() || restarting);
    }

    /** How to go back from an etcd that stays. {@code --restart-etcd} is of no use, because it waits for a healthy cluster. */
    public static Fix advice(EtcdRestartKind restart, Optional<EtcdVersion> old, Optional<EtcdVersion> cluster) {
        Fix thenRestart = Fix.of(
                "then restart etcd, unless the quorum depends on this member", ExternalCommand.RESTART_ETCD.here());

        String restore =
                "restore the snapshot from before the upgrade: see " + ManualPage.UPGRADES.section("Roll back");
        if (restart != EtcdRestartKind.FOR_VERSION) {
            return Fix.of("To go back, add the old values to this command", EtcdAwsCommand.SETUP_AGAIN)
                    .then(thenRestart);
        }
        if (old.isPresent()
                && cluster.isPresent()
                && EtcdRestartKind.whyTooOld(old.get(), cluster.get()).isPresent()) {
            return Fix.of("The cluster now has the version " + cluster.get() + ", so etcd " + old.get()
                    + " no longer starts with this data. To go back, " + restore);
        }
        String version = old.map(it -> "etcd " + it).orElse("the old minor version");
        return Fix.of(
                        "To go back while a member still runs " + version
                                + ", replace OLD with that release, such as 3.5.23",
                        EtcdAwsCommand.SETUP_WITH_OLD_ETCD)
                .then(thenRestart)
                .then("if no member runs that version, " + restore);
    }

    /**
     * Whether a run that fails also puts back a file that a killed one has changed. Only programs and settings return: a timer may have
     * renewed the certificates since, and mounts and the state of units are not recorded.
     *
     * @param sameEtcd whether one process of etcd has run since before the killed run
     */
    public static boolean returnsAfterKill(String file, boolean sameEtcd) {
        return sameEtcd
                && List.of(NodePaths.CONFIGURATION, NodePaths.BINARIES, NodePaths.PROGRAM)
                        .contains(file.substring(0, file.lastIndexOf('/')));
    }
}
