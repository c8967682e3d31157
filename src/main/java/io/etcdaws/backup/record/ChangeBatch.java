package io.etcdaws.backup.record;

import io.etcdaws.backup.changes.ChangeFileWriter;
import io.etcdaws.backup.changes.RecordedKeyHash;
import io.etcdaws.backup.changes.UploadSpillBuffer;
import io.etcdaws.backup.rules.ChangeFileName;
import io.etcdaws.backup.rules.ChangeFileTimeBounds;
import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.platform.etcd.KeyChange;
import java.io.Closeable;
import java.io.IOException;
import java.io.OutputStream;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;

/** The changes that become one file. For one thread at a time. */
final class ChangeBatch implements Closeable {
    /** Beyond that, a lease is named again. */
    private static final int MOST_LEASES = 10_000;

    private final UploadSpillBuffer content;
    private final ChangeFileWriter writer;
    private final long first;
    private final Map<Long, OptionalLong> leases = new HashMap<>();
    private boolean lacksAnswer;
    private long begun;
    private Instant begunAt = Instant.EPOCH;
    private long last;
    private Instant lastAt = Instant.EPOCH;

    /** An empty batch for the changes after a revision. */
    ChangeBatch(ClusterId cluster, long after, UploadSpillBuffer.Limits limits) throws IOException {
        this.content = new UploadSpillBuffer(limits);
        this.writer = new ChangeFileWriter(content, cluster);
        this.first = after + 1;
        this.begun = after;
        this.last = after;
    }

    /** The revision that was begun last. */
    long begun() {
        return begun;
    }

    /** The last complete revision. */
    long last() {
        return last;
    }

    boolean isEmpty() {
        return last < first;
    }

    boolean isFull() {
        return content.isFull();
    }

    long bytes() {
        return writer.bytes();
    }

    void beginRevision(Instant at) throws IOException {
        endRevision();
        begunAt = at;
        writer.beginRevision(++begun, at);
    }

    void endRevision() {
        last = begun;
        lastAt = begunAt;
    }

    /** Whether etcd did not answer when it was asked about a lease. */
    boolean lacksAnswer() {
        return lacksAnswer;
    }

    void addUnanswered(long lease) throws IOException {
        lacksAnswer = true;
        add(lease, OptionalLong.empty());
    }

    void add(long lease, OptionalLong seconds) throws IOException {
        if (leases.size() == MOST_LEASES) {
            leases.clear();
        }
        if (!seconds.equals(leases.put(lease, seconds))) {
            writer.lease(lease, seconds);
        }
    }

    void add(KeyChange change) throws IOException {
        writer.change(change);
    }

    /** Ends the content, and returns its name. */
    ChangeFileName seal(Optional<RecordedKeyHash> hash, ChangeFileTimeBounds times, int rank) throws IOException {
        if (hash.isPresent()) {
            writer.hash(hash.get());
        }
        writer.times(times);
        writer.end();
        writer.close();
        return new ChangeFileName(first, last, lastAt, rank, false);
    }

    void copyTo(OutputStream file) throws IOException {
        content.copyTo(file);
    }

    @Override
    public void close() throws IOException {
        writer.close();
        content.discard();
    }
}
