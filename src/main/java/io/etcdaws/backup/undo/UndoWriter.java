package io.etcdaws.backup.undo;

import io.etcdaws.backup.rules.undo.EtcdKey;
import io.etcdaws.platform.etcd.client.KeySpace;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.Consumer;
import org.apache.pekko.util.ByteString;

/** Makes the writes of an undo, many in each transaction, and keeps count. */
public final class UndoWriter {
    /** By default, etcd allows 128 operations and 1.5 MB. */
    private static final int MOST_KEYS = 120;

    private static final int MOST_BYTES = 1024 * 1024;
    private static final int MOST_LISTED = 1000;
    private static final int KEYS_BETWEEN_REPORTS = 50_000;

    /** Keys that were not written for one reason. */
    public static final class Skipped {
        private final List<EtcdKey> first = new ArrayList<>();
        private final int mostListed;
        private long count;

        private Skipped(int mostListed) {
            this.mostListed = mostListed;
        }

        private void add(KeySpace.Write write) {
            if (++count <= mostListed) {
                first.add(EtcdKey.of(write.key().toArrayUnsafe()));
            }
        }

        public long count() {
            return count;
        }

        public List<EtcdKey> first() {
            return first;
        }
    }

    private final KeySpace etcd;
    private final Consumer<String> progress;
    private final List<KeySpace.Write> batch = new ArrayList<>();
    private final Skipped changed;
    private final Skipped tooLarge;
    private long batchBytes;
    private long written;
    private OptionalLong revisionBefore = OptionalLong.empty();

    public UndoWriter(KeySpace etcd, Consumer<String> progress) {
        this(etcd, progress, MOST_LISTED);
    }

    private UndoWriter(KeySpace etcd, Consumer<String> progress, int mostListed) {
        this.etcd = etcd;
        this.progress = progress;
        this.changed = new Skipped(mostListed);
        this.tooLarge = new Skipped(mostListed);
    }

    /** Remembers every skipped key. This suits a caller that holds all keys in memory anyway. */
    public static UndoWriter listingAllSkipped(KeySpace etcd, Consumer<String> progress) {
        return new UndoWriter(etcd, progress, Integer.MAX_VALUE);
    }

    /** If it fails, the counts say how far it is known to have come. */
    public void apply(KeyDifference difference) throws IOException {
        // This fails if a restore has replaced the cluster while the operator read the plan.
        etcd.revision();
        difference.readWrites(this::add);
        flush();
    }

    /** The write may wait for others, until {@link #flush}. */
    public void add(KeySpace.Write write) throws IOException {
        // The key is also in the comparison.
        long bytes =
                2L * write.key().size() + write.value().map(ByteString::size).orElse(0);
        if (batch.size() == MOST_KEYS || batchBytes + bytes > MOST_BYTES) {
            flush();
        }
        batch.add(write);
        batchBytes += bytes;
    }

    public void flush() throws IOException {
        long before = written;
        if (!batch.isEmpty()) {
            send(batch);
        }
        batch.clear();
        batchBytes = 0;
        if (written / KEYS_BETWEEN_REPORTS > before / KEYS_BETWEEN_REPORTS) {
            progress.accept(written + " keys are put back");
        }
    }

    private void send(List<KeySpace.Write> writes) throws IOException {
        try {
            count(writes, etcd.write(writes));
        } catch (KeySpace.TooLarge _) {
            // This etcd has lower limits.
            if (writes.size() == 1) {
                tooLarge.add(writes.getFirst());
            } else {
                send(writes.subList(0, writes.size() / 2));
                send(writes.subList(writes.size() / 2, writes.size()));
            }
        }
    }

    private void count(List<KeySpace.Write> writes, KeySpace.Written result) {
        for (int at = 0; at < writes.size(); at++) {
            if (!result.done().get(at)) {
                changed.add(writes.get(at));
            } else if (written++ == 0) {
                revisionBefore = OptionalLong.of(result.revision() - 1);
            }
        }
    }

    public long written() {
        return written;
    }

    /** The revision before the first write; empty if there was none. */
    public OptionalLong revisionBefore() {
        return revisionBefore;
    }

    /** The keys that somebody has changed since the difference was found. */
    public Skipped changed() {
        return changed;
    }

    /** The keys that etcd refuses for their size. */
    public Skipped tooLarge() {
        return tooLarge;
    }
}
