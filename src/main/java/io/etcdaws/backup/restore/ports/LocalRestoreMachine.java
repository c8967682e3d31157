package io.etcdaws.backup.restore.ports;

import io.etcdaws.backup.restore.replay.ChangeReplayer;
import io.etcdaws.backup.restore.replay.ScratchEtcd;
import io.etcdaws.backup.restore.rules.MachineBoot;
import io.etcdaws.backup.snapshot.RestoreDrill;
import io.etcdaws.membership.peersfile.ActivityLock;
import io.etcdaws.membership.peersfile.EtcdStartLock;
import io.etcdaws.platform.datadir.EtcdSnapshotTool;
import io.etcdaws.platform.etcd.client.HttpEtcdClient;
import io.etcdaws.platform.os.Kernel;
import io.etcdaws.platform.os.Threads;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.Optional;

/** Gives a restore the lock and the installed etcd of this machine. */
record LocalRestoreMachine(EtcdStartLock lock, ActivityLock activity, HttpEtcdClient client)
        implements RestorePorts.Machine {
    @Override
    public boolean tryLock() throws IOException {
        return lock.tryTake();
    }

    @Override
    public void unlock() {
        lock.release();
    }

    @Override
    public Closeable reserveFor(String restore) throws RestoreRunningException {
        String holder = restore + " (process " + ProcessHandle.current().pid() + ", since "
                + Threads.wallClock().truncatedTo(ChronoUnit.SECONDS) + ")";
        return switch (activity.takeAlone(holder)) {
            case ActivityLock.Taken(Closeable held) -> held;
            case ActivityLock.HeldBy(String other) -> throw new RestoreRunningException(other);
        };
    }

    @Override
    public void requireMemory(long size) throws IOException, RestoreDrill.Skipped {
        ScratchEtcd.requireMemory(size);
    }

    @Override
    public Optional<String> serveInScratch(Path dataDirectory) throws IOException, RestoreDrill.Skipped {
        return new ScratchEtcd(client).serve(dataDirectory);
    }

    @Override
    public ChangeReplayer replay(EtcdSnapshotTool tool) throws IOException {
        try {
            return ChangeReplayer.withInstalledEtcd(tool, client);
        } catch (RestoreDrill.Skipped e) {
            throw new IOException("cannot replay the recorded changes, because " + e.getMessage(), e);
        }
    }

    @Override
    public Optional<MachineBoot> boot() {
        try {
            Optional<Duration> uptime = Kernel.uptime();
            return Kernel.bootId()
                    .flatMap(id -> uptime.map(
                            it -> new MachineBoot(id, Threads.wallClock().minus(it))));
        } catch (IOException _) {
            return Optional.empty();
        }
    }
}
