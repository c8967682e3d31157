package io.etcdaws.node.rules.setup;

import io.etcdaws.model.advice.ManualPage;
import io.etcdaws.model.advice.ProblemText;
import io.etcdaws.model.etcd.EtcdVersion;
import java.time.Instant;
import java.util.Optional;

/** What {@code --restart-etcd} does. */
public enum EtcdRestartKind {
    NONE,
    /** etcd does not run. */
    START,
    FOR_SETTINGS,
    /** A snapshot is saved first. */
    FOR_VERSION;

    /**
     * The etcd that runs.
     *
     * @param sameProgram whether it is the one that will be installed
     * @param started in whole seconds
     * @param settingsWritten empty if they are about to be written
     */
    public record Running(boolean sameProgram, Instant started, Optional<Instant> settingsWritten) {}

    public static EtcdRestartKind of(Optional<Running> etcd) {
        if (etcd.isEmpty()) {
            return START;
        }
        Running running = etcd.get();
        if (!running.sameProgram()) {
            return FOR_VERSION;
        }
        return running.settingsWritten().filter(running.started()::isAfter).isPresent() ? NONE : FOR_SETTINGS;
    }

    /**
     * Refuses an etcd that would serve for a moment, and then panic. A cluster has the version of its oldest member, so a rollback is
     * possible while one member runs the old version.
     */
    public static Optional<ProblemText> whyTooOld(EtcdVersion next, EtcdVersion cluster) {
        return next.atLeast(cluster.major(), cluster.minor())
                ? Optional.empty()
                : Optional.of(ProblemText.unchanged("etcd " + next + " cannot run in a cluster that has the version "
                        + cluster + ". To go back, begin a downgrade, or restore a snapshot: see "
                        + ManualPage.UPGRADES.section("Roll back")));
    }

    public boolean endsEtcd() {
        return this == FOR_SETTINGS || this == FOR_VERSION;
    }
}
