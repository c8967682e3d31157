package io.etcdaws.backup.undo;

import io.etcdaws.backup.rules.undo.EtcdKey;
import java.io.DataInputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.PriorityQueue;

/** Sorts more items than fit into memory by their keys. Items with the same key keep their order. */
public final class DiskSort<T extends DiskSort.Item> {
    private static final int RUN_BYTES = 4 * 1024 * 1024;

    /** All runs share this much memory while they are read. */
    private static final int READING_BYTES = 1024 * 1024;

    private static final int SMALLEST_BUFFER_BYTES = 256;
    private static final int LARGEST_BUFFER_BYTES = 16 * 1024;

    /** What Java needs for an item beside its key. */
    private static final int ITEM_BYTES = 110;

    public interface Item {
        EtcdKey key();

        byte[] toBytes();
    }

    /** Reads what {@link Item#toBytes} has written. */
    public interface Decoder<T> {
        T read(DataInputStream in) throws IOException;
    }

    /** Says where items that were sorted in memory are stored. */
    private record StoredRun(long start, int items) {}

    /** A run that is being read, and its next item. */
    private record Run<T extends Item>(int number, DataInputStream rest, int left, T next)
            implements Comparable<Run<T>> {
        @Override
        public int compareTo(Run<T> other) {
            int byKey = next.key().compareTo(other.next.key());
            return byKey == 0 ? Integer.compare(number, other.number) : byKey;
        }
    }

    private final Decoder<T> decoder;
    private final SpillBuffer sorted;
    private final List<T> recent = new ArrayList<>();
    private final List<StoredRun> stored = new ArrayList<>();
    private final PriorityQueue<Run<T>> runs = new PriorityQueue<>();
    private long recentBytes;
    private boolean isReading;

    public DiskSort(Decoder<T> decoder, UndoScratchSpace scratch) {
        this.decoder = decoder;
        this.sorted = scratch.newBuffer();
    }

    public void add(T item) throws IOException {
        recent.add(item);
        recentBytes += item.key().bytes().length() + ITEM_BYTES;
        if (recentBytes > RUN_BYTES) {
            endRun();
        }
    }

    private void endRun() throws IOException {
        stored.add(new StoredRun(sorted.size(), recent.size()));
        recent.sort((one, other) -> one.key().compareTo(other.key()));
        for (T item : recent) {
            sorted.append(item.toBytes());
        }
        recent.clear();
        recentBytes = 0;
    }

    /** Begins with the first item, also if items were taken already. Nothing can be added from then on. */
    public void rewind() throws IOException {
        if (!recent.isEmpty()) {
            endRun();
        }
        isReading = true;
        runs.clear();
        for (int number = 0; number < stored.size(); number++) {
            int bufferBytes = Math.clamp(READING_BYTES / stored.size(), SMALLEST_BUFFER_BYTES, LARGEST_BUFFER_BYTES);
            StoredRun run = stored.get(number);
            queue(number, sorted.readFrom(run.start, bufferBytes), run.items);
        }
    }

    private void queue(int number, DataInputStream rest, int left) throws IOException {
        if (left > 0) {
            runs.add(new Run<>(number, rest, left - 1, decoder.read(rest)));
        }
    }

    /** The key of the next item. Nothing can be added from then on. */
    public Optional<EtcdKey> nextKey() throws IOException {
        if (!isReading) {
            rewind();
        }
        return runs.isEmpty()
                ? Optional.empty()
                : Optional.of(runs.element().next.key());
    }

    /** Takes the item whose key {@link #nextKey} has returned. */
    public T take() throws IOException {
        Run<T> run = runs.remove();
        queue(run.number, run.rest, run.left);
        return run.next;
    }
}
