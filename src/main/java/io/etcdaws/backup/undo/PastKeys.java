package io.etcdaws.backup.undo;

import io.etcdaws.backup.rules.undo.Key;
import io.etcdaws.backup.rules.undo.Selection;
import io.etcdaws.backup.rules.undo.Treatment;
import io.etcdaws.platform.etcd.KeyChange;
import java.io.DataInputStream;
import java.io.IOException;
import java.util.Comparator;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.TreeMap;
import org.apache.pekko.util.ByteString;

/** Takes changes in the order in which they were made, and then hands out the last state of each selected key, sorted. It sorts on the disk. */
final class PastKeys {
    private static final int RUN_BYTES = 4 * 1024 * 1024;

    /** What Java needs for an entry beside its key. */
    private static final int ENTRY_BYTES = 150;

    /** Keys that were sorted in memory, and the next of them. Of two runs with the same key, the later one counts. */
    private record Run(int number, DataInputStream rest, int left, PastKey next) {}

    private final Selection selection;
    private final SpillBuffer values;
    private final SpillBuffer sorted;
    private final TreeMap<Key, PastKey> recent = new TreeMap<>();
    private final PriorityQueue<Run> runs = new PriorityQueue<>(
            Comparator.comparing((Run run) -> run.next.key()).thenComparingInt(run -> -run.number));
    private long recentBytes;

    PastKeys(Selection selection, Scratch scratch) throws IOException {
        this.selection = selection;
        this.values = scratch.newBuffer();
        this.sorted = scratch.newBuffer();
    }

    void add(KeyChange change) throws IOException {
        Key key = Key.of(change.key().toArrayUnsafe());
        if (!selection.contains(key)) {
            return;
        }
        byte[] value = change.value().toArrayUnsafe();
        PastKey past = change.isDeletion()
                ? PastKey.absent(key)
                : new PastKey(key, Treatment.State.ofLease(change.lease()), values.append(value), value.length);
        if (recent.put(key, past) == null) {
            recentBytes += change.key().size() + ENTRY_BYTES;
        }
        if (recentBytes > RUN_BYTES) {
            endRun();
        }
    }

    private void endRun() throws IOException {
        if (recent.isEmpty()) {
            return;
        }
        long start = sorted.size();
        for (PastKey past : recent.values()) {
            sorted.append(past.toBytes());
        }
        queue(runs.size(), sorted.readFrom(start), recent.size());
        recent.clear();
        recentBytes = 0;
    }

    private void queue(int number, DataInputStream rest, int left) throws IOException {
        if (left > 0) {
            runs.add(new Run(number, rest, left - 1, PastKey.read(rest)));
        }
    }

    /** Takes the next key, unless it comes after the given one. Nothing can be added from then on. */
    Optional<PastKey> takeUpTo(Optional<Key> last) throws IOException {
        endRun();
        Optional<PastKey> next = Optional.ofNullable(runs.peek())
                .map(Run::next)
                .filter(it -> last.isEmpty() || it.key().compareTo(last.get()) <= 0);
        while (next.isPresent()
                && !runs.isEmpty()
                && runs.element().next.key().equals(next.get().key())) {
            Run run = runs.remove();
            queue(run.number, run.rest, run.left);
        }
        return next;
    }

    ByteString valueOf(PastKey past) throws IOException {
        return ByteString.fromArrayUnsafe(values.read(past.position(), past.size()));
    }
}
