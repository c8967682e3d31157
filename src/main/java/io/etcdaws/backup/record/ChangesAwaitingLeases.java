package io.etcdaws.backup.record;

import io.etcdaws.platform.etcd.KeyChange;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;

/**
 * Holds changes in their order while etcd is asked about their leases, so that several requests can be under way at once. An empty entry
 * marks the end of an answer of the watch. For one thread.
 */
final class ChangesAwaitingLeases {
    private static final int MOST_ENTRIES = 2000;
    private static final long MOST_BYTES = 1024 * 1024;

    private final LeaseTtlRecorder leases;
    private final Deque<Optional<KeyChange>> entries = new ArrayDeque<>();
    private long bytes;

    ChangesAwaitingLeases(LeaseTtlRecorder leases) {
        this.leases = leases;
    }

    void add(Optional<KeyChange> entry) {
        entry.ifPresent(change -> leases.askAhead(change.lease()));
        entries.add(entry);
        bytes += sizeOf(entry);
    }

    boolean isEmpty() {
        return entries.isEmpty();
    }

    /** Whether the first entry must be taken before another is added: it waits for nothing, or there is no more room. */
    boolean isFirstDue() {
        boolean isFull = entries.size() >= MOST_ENTRIES || bytes >= MOST_BYTES || !leases.mayAskAhead();
        return !isEmpty()
                && (isFull
                        || entries.element()
                                .filter(change -> leases.awaitsAnswer(change.lease()))
                                .isEmpty());
    }

    Optional<KeyChange> take() {
        Optional<KeyChange> first = entries.remove();
        bytes -= sizeOf(first);
        return first;
    }

    void clear() {
        entries.clear();
        bytes = 0;
    }

    private static int sizeOf(Optional<KeyChange> entry) {
        return entry.map(change -> change.key().size() + change.value().size()).orElse(0);
    }
}
