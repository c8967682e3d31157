package io.etcdaws.backup.jobs;

import io.etcdaws.backup.BackupInventoryBuilder;
import io.etcdaws.backup.BackupReader;
import io.etcdaws.backup.snapshot.SnapshotRepository;
import io.etcdaws.backup.store.SnapshotStore;
import io.etcdaws.backup.store.SnapshotStoreFactory;
import io.etcdaws.membership.round.ports.RoundListener;
import io.etcdaws.membership.round.ports.RoundResult;
import io.etcdaws.membership.rules.decision.Rule;
import io.etcdaws.model.Observation;
import io.etcdaws.platform.config.ReconcileSettings.Mode;
import io.etcdaws.platform.config.Settings;
import io.etcdaws.platform.os.Threads;
import java.io.IOException;
import java.net.URI;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executors;
import org.apache.pekko.actor.typed.ActorSystem;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Warns before an empty cluster forms in a group that has snapshots. No round waits for it, because the store may be down. */
public final class EmptyClusterBackupWarning implements RoundListener {
    private static final Logger log = LoggerFactory.getLogger(EmptyClusterBackupWarning.class);

    private final Settings settings;
    private final ActorSystem<?> system;
    private boolean started;

    private EmptyClusterBackupWarning(Settings settings, ActorSystem<?> system) {
        this.settings = settings;
        this.system = system;
    }

    /** Adds the warning to a run that may form a cluster. */
    public static RoundListener besides(RoundListener other, Settings settings, ActorSystem<?> system) {
        return settings.backup().snapshots().location().isEmpty()
                        || settings.policy().bootstrap().waitsIfBackupExists()
                        || settings.reconcile().mode() == Mode.PLAN
                ? other
                : RoundListener.all(List.of(other, new EmptyClusterBackupWarning(settings, system)));
    }

    @Override
    public void ended(RoundResult round) {
        if (started
                || round.decision()
                        .filter(it -> it.reason().rule() == Rule.FORM_NEW_CLUSTER)
                        .isEmpty()) {
            return;
        }
        round.observation().filter(seen -> seen.tag().isEmpty()).ifPresent(seen -> {
            started = true;
            // Not on a dispatcher: the end of the actor system would wait for it.
            Threads.start("earlier-snapshots", Executors.callable(() -> look(seen)));
        });
    }

    private void look(Observation seen) {
        URI location = settings.backup().snapshots().location().orElseThrow();
        try (SnapshotStore store =
                SnapshotStoreFactory.open(location, settings, seen.self().region(), system)) {
            new BackupInventoryBuilder(new BackupReader(SnapshotRepository.of(store, seen)))
                    .orphaned(Optional.empty(), seen.tag(), Threads.wallClock())
                    .ifPresent(
                            earlier -> log.warn("this group is about to form an empty cluster: {}", earlier.problem()));
        } catch (IOException | RuntimeException e) {
            // The job for snapshots reports a store that fails, and looks again.
            log.debug("cannot look for earlier snapshots in {}", location, e);
        }
    }
}
