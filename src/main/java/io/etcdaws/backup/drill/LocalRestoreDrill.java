package io.etcdaws.backup.drill;

import io.etcdaws.backup.BackupInventoryBuilder;
import io.etcdaws.backup.BackupReader;
import io.etcdaws.backup.restore.replay.ChangeReplayer;
import io.etcdaws.backup.restore.replay.ScratchEtcd;
import io.etcdaws.backup.rules.BackupHistories;
import io.etcdaws.backup.snapshot.RestoreDrill;
import io.etcdaws.backup.snapshot.Snapshot;
import io.etcdaws.backup.snapshot.SnapshotRepository;
import io.etcdaws.membership.compare.MemberHashComparer;
import io.etcdaws.model.Observation;
import io.etcdaws.model.ObservationText;
import io.etcdaws.model.etcd.EtcdEndpoint;
import io.etcdaws.model.etcd.HostAddress;
import io.etcdaws.platform.CommandFailedException;
import io.etcdaws.platform.cli.Progress;
import io.etcdaws.platform.datadir.EtcdSnapshotTool;
import io.etcdaws.platform.etcd.client.HttpEtcdClient;
import io.etcdaws.platform.files.LocalResourceException;
import io.etcdaws.platform.os.AtExit;
import io.etcdaws.platform.os.ScratchDirectory;
import io.etcdaws.platform.os.Threads;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.function.Function;

/**
 * Restores a snapshot in a scratch directory, starts a scratch etcd with it, and compares its keys with those of
 * the other members. It then replays recorded changes. Leaves nothing behind.
 *
 * @param endpoint where the member at an address is asked
 */
public record LocalRestoreDrill(
        HttpEtcdClient client,
        Function<HostAddress, EtcdEndpoint> endpoint,
        Path dataDirectory,
        Function<String, Progress> progress)
        implements RestoreDrill {
    public LocalRestoreDrill(HttpEtcdClient client, Function<HostAddress, EtcdEndpoint> endpoint, Path dataDirectory) {
        this(client, endpoint, dataDirectory, Progress::new);
    }

    @Override
    public String run(SnapshotRepository snapshots, Snapshot snapshot, Observation seen) throws IOException, Skipped {
        return run(new BackupReader(snapshots, progress), snapshot, Optional.of(seen));
    }

    /** Runs a drill that does not compare the keys with a cluster. The checksum and the recorded hash are still checked. */
    public String withoutCluster(SnapshotRepository snapshots, Snapshot snapshot) throws IOException, Skipped {
        return run(new BackupReader(snapshots, progress), snapshot, Optional.empty());
    }

    private String run(BackupReader backup, Snapshot snapshot, Optional<Observation> seen) throws IOException, Skipped {
        // Before the download, which may take long.
        ChangeReplayer replayer = ChangeReplayer.withInstalledEtcd(tool(), client);
        ScratchDirectory.deleteAbandoned(dataDirectory);
        DrillDirectory place = DrillDirectory.find(snapshot.size(), ScratchDirectory.ON_DISK, dataDirectory);
        ScratchEtcd.requireMemory(snapshot.size());
        try (ScratchDirectory scratch = ScratchDirectory.in(place.directory())) {
            Instant start = Threads.wallClock();
            BackupHistories histories = seen.isPresent() ? backup.histories() : BackupHistories.NONE;
            // Asked first: the cluster may delete this part of its history at any time.
            Optional<ClusterKeyHashes> live = seen.map(
                    it -> new ClusterKeyHashes(new MemberHashComparer(client, endpoint), it, snapshot, histories));
            Path directory = scratch.path();
            Path file = backup.fetch(snapshot, directory.resolve("snapshot.db"));
            ScratchEtcd etcd = new ScratchEtcd(client);
            String report = new DrillFailureExaminer(
                            replayer.tool(), etcd, snapshot, file, directory.resolve("attempt"))
                    .run(data -> {
                        replayer.tool().restoreToCompare(file, data, DrillFailureExaminer.MEMBER);
                        return check(etcd, data, snapshot, live, start);
                    });
            ChangeReplayDrill changes =
                    new ChangeReplayDrill(replayer, new BackupInventoryBuilder(backup), place, directory);
            return report
                    + changes.around(snapshot, file).map(found -> ". " + found).orElse("");
        } catch (LocalResourceException e) {
            throw new Skipped(e.problem());
        } finally {
            AtExit.cancelIfBegun();
        }
    }

    private static String check(
            ScratchEtcd etcd, Path data, Snapshot snapshot, Optional<ClusterKeyHashes> live, Instant start)
            throws IOException, Skipped {
        if (live.isPresent()) {
            return live.get().confirm(etcd.hash(data, snapshot.revision()), restored(snapshot, start));
        }
        etcd.serve(data);
        return restored(snapshot, start) + ", and etcd serves it. Its keys were not compared with a running cluster"
                + snapshot.doubt().map(it -> ". " + it).orElse("");
    }

    private static String restored(Snapshot snapshot, Instant start) {
        return "snapshot " + snapshot.point() + " was restored in "
                + ObservationText.duration(Duration.between(start, Threads.wallClock()));
    }

    private EtcdSnapshotTool tool() throws Skipped {
        try {
            return EtcdSnapshotTool.find();
        } catch (CommandFailedException e) {
            throw new Skipped(e.problem());
        }
    }
}
