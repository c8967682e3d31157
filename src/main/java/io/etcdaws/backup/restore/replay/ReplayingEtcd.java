package io.etcdaws.backup.restore.replay;

import io.etcdaws.backup.changes.RecordedKeyHash;
import io.etcdaws.platform.datadir.ScratchEtcdProcess;
import io.etcdaws.platform.etcd.EtcdException;
import io.etcdaws.platform.etcd.KeysHash;
import io.etcdaws.platform.etcd.client.HttpEtcdClient;
import io.etcdaws.platform.etcd.client.MemberMetrics;
import io.etcdaws.platform.os.Threads;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;

/** Runs the installed etcd to apply the log of a {@link ChangeReplayer}. */
public record ReplayingEtcd(Path program, HttpEtcdClient client) implements ChangeReplayer.Applier {
    private static final Duration TIME_TO_APPLY = Duration.ofHours(1);

    /** etcd has this long to write the replayed changes to its database. It normally writes ten times a second. */
    private static final Duration TIME_TO_WRITE = Duration.ofMinutes(1);

    private static final String ENTRY_TOO_LARGE = "max entry size limit exceeded";

    /**
     * Until the database has the revision, the metrics are read only once in this many polls. Each read slows the replay down, and can only show a
     * replay that ends early.
     */
    private static final int POLLS_PER_METRICS = 20;

    @Override
    public ChangeReplayer.Applied apply(Path directory, long lastEntry, long revision, Optional<RecordedKeyHash> hash)
            throws IOException {
        try {
            return run(directory, lastEntry, revision, hash, Optional.empty());
        } catch (IOException e) {
            if (!String.valueOf(e.getMessage()).contains(ENTRY_TOO_LARGE)) {
                throw e;
            }
            return run(
                    directory,
                    lastEntry,
                    revision,
                    hash,
                    Optional.of(RaftAppendMessage.takeFrom(directory, lastEntry)));
        }
    }

    private ChangeReplayer.Applied run(
            Path directory,
            long lastEntry,
            long revision,
            Optional<RecordedKeyHash> recorded,
            Optional<RaftAppendMessage> message)
            throws IOException {
        try (ScratchEtcdProcess etcd = ScratchEtcdProcess.startToReplay(program, directory)) {
            HttpEtcdClient scratch = client.throughSocketsIn(etcd.sockets());
            if (message.isPresent()) {
                etcd.await(
                        () -> hasApplied(scratch, etcd, 1), TIME_TO_APPLY, "etcd does not start to replay the changes");
                EtcdException.await(scratch.deliver(
                        etcd.endpoint(), message.get().cluster(), message.get().file()));
                Files.delete(message.get().file());
            }
            AtomicInteger polls = new AtomicInteger();
            etcd.await(
                    () -> (polls.getAndIncrement() % POLLS_PER_METRICS == 0
                                    || etcd.holds(file -> file.revision() >= revision))
                            && hasApplied(scratch, etcd, lastEntry),
                    TIME_TO_APPLY,
                    "etcd does not replay the changes");
            MemberMetrics applied = EtcdException.await(scratch.metrics(etcd.endpoint()));
            long reached = applied.revision();
            if (revision != ANY_REVISION && reached != revision) {
                return new ChangeReplayer.Applied(reached, Optional.empty());
            }
            Optional<KeysHash> hash = hashAt(recorded, scratch, etcd);
            etcd.awaitDatabase(
                    file -> file.revision() == reached && file.authRevision() >= applied.authRevision(),
                    TIME_TO_WRITE,
                    "etcd does not write the replayed changes");
            if (!hash.map(KeysHash::hash).equals(recorded.map(RecordedKeyHash::hash))) {
                etcd.awaitCompaction();
                hash = hashAt(recorded, scratch, etcd);
            }
            return new ChangeReplayer.Applied(reached, hash);
        } catch (EtcdException e) {
            throw new IOException("the etcd that replays the changes does not answer: " + e.getMessage(), e);
        }
    }

    private static boolean hasApplied(HttpEtcdClient scratch, ScratchEtcdProcess etcd, long entry) {
        return etcd.listens()
                && Threads.await(scratch.metrics(etcd.endpoint())
                        .handle((metrics, failure) -> failure == null && metrics.applied() >= entry));
    }

    private static Optional<KeysHash> hashAt(
            Optional<RecordedKeyHash> recorded, HttpEtcdClient scratch, ScratchEtcdProcess etcd) {
        return recorded.map(it -> EtcdException.await(scratch.hash(etcd.endpoint(), it.revision())));
    }
}
