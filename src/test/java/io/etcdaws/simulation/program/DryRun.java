package io.etcdaws.simulation.program;

import io.etcdaws.backup.BackupReader;
import io.etcdaws.backup.changes.RevisionAtTimeFinder;
import io.etcdaws.backup.restore.RestoreExecutor;
import io.etcdaws.backup.restore.RestorePlan;
import io.etcdaws.backup.restore.rules.PointInTime;
import io.etcdaws.backup.rules.undo.KeyPrefix;
import io.etcdaws.backup.rules.undo.KeySelection;
import io.etcdaws.backup.store.SnapshotStore;
import io.etcdaws.backup.undo.CurrentClusterBackup;
import io.etcdaws.backup.undo.KeyDifference;
import io.etcdaws.backup.undo.UndoScratchSpace;
import io.etcdaws.backup.undo.UndoWriter;
import io.etcdaws.model.Observation;
import io.etcdaws.platform.CommandFailedException;
import io.etcdaws.platform.datadir.EtcdData;
import io.etcdaws.platform.etcd.EtcdException;
import io.etcdaws.platform.os.Threads;
import io.etcdaws.simulation.Simulation;
import io.etcdaws.simulation.aws.SimulatedInstance;
import io.etcdaws.simulation.checker.ClientHistory;
import io.etcdaws.simulation.checker.MomentsAreExact;
import io.etcdaws.simulation.checker.StoredDates;
import io.etcdaws.simulation.etcd.ClusterState;
import io.etcdaws.simulation.etcd.DatabaseImage;
import io.etcdaws.simulation.etcd.KeysCopy;
import io.etcdaws.simulation.etcd.MemberFiles;
import io.etcdaws.simulation.etcd.Question;
import io.etcdaws.simulation.etcd.SimulatedEtcd;
import io.etcdaws.simulation.time.VirtualTime;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** Asks the real restore and the real undo for a moment. It reads the store without faults, and changes nothing in the group. */
public final class DryRun extends SimulatedPorts {
    static final String RESTORE = "restore";
    static final String UNDO = "undo";
    private static final KeySelection KEYS =
            new KeySelection(Optional.empty(), List.of(KeyPrefix.parse(ClientHistory.PREFIX)), List.of());

    private final Observation seen;
    private final PointInTime point;

    public DryRun(Simulation world, SimulatedInstance machine, Observation seen, PointInTime point) {
        super(world, machine);
        this.seen = seen;
        this.point = point;
    }

    public void start() {
        world.startCommand(new VirtualTime.Stoppable(() -> machine.wallAhead), () -> {
            Path directory = world.files.newDirectory();
            askRestore(directory);
            Optional<SimulatedEtcd> leader = world.leader()
                    .filter(world::isOfGroup)
                    .filter(it -> world.api.confirmed(it).isPresent());
            if (leader.isPresent()) {
                askUndo(directory, leader.get().state());
            }
            return this;
        });
    }

    private void askRestore(Path directory) throws IOException {
        Question question = new Question(world, point);
        try (RestoreExecutor restore = restore(
                directory,
                new EtcdData(directory, EtcdData.Origin.SETTING, Optional.empty()),
                request("latest", point, true, false))) {
            RestorePlan.Begin plan = (RestorePlan.Begin) restore.plan();

            world.moments.check(
                    new MomentsAreExact.Answer(RESTORE, question, plan.data(), StoredDates.of(world)),
                    MemberFiles.in(plan.directory()).read());
        } catch (CommandFailedException e) {
            world.moments.refused(RESTORE, point, String.valueOf(e.getMessage()));
        }
    }

    /** The undo writes to a copy of the keys. Every other copy is compacted, so that the past must come from the backup. */
    private void askUndo(Path directory, ClusterState state) throws IOException {
        long present = state.keys().revision();
        if (point.revision().orElse(0) > present) {
            return;
        }
        Question question = new Question(world, point);
        KeysCopy etcd = new KeysCopy(present % 2 == 0 ? state.keys().compact(present) : state.keys());
        Optional<CurrentClusterBackup> backup =
                snapshots(seen).map(it -> new CurrentClusterBackup(new BackupReader(it), state.cluster()));
        try (UndoScratchSpace scratch = new UndoScratchSpace(directory)) {
            long revision = point.time().isPresent()
                    ? backup.orElseThrow()
                            .revisionAt(
                                    point.time().get(),
                                    Threads.wallClock(),
                                    present,
                                    RevisionAtTimeFinder.FOR_THE_RECORDER,
                                    _ -> {})
                            .revision()
                    : point.revision().orElseThrow();
            KeyDifference difference = KeyDifference.find(
                    new KeyDifference.Request(KEYS, revision, true, false), etcd, backup, scratch, _ -> {});
            new UndoWriter(etcd, _ -> {}).apply(difference);
            world.moments.check(
                    new MomentsAreExact.Answer(
                            UNDO, question, state.cluster(), revision, difference.source(), StoredDates.of(world)),
                    new DatabaseImage(etcd.keys, 0));
        } catch (CommandFailedException | EtcdException e) {
            world.moments.refused(UNDO, point, String.valueOf(e.getMessage()));
        }
    }

    @Override
    public Observation observe() {
        return seen;
    }

    @Override
    SnapshotStore store() {
        return world.store.direct();
    }

    @Override
    void pass(long millis) {}
}
