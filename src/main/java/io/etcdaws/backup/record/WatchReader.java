package io.etcdaws.backup.record;

import io.etcdaws.backup.changes.UploadSpillBuffer;
import io.etcdaws.backup.rules.ExtraSnapshotRules;
import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.platform.etcd.KeyChange;
import io.etcdaws.platform.etcd.client.ChangeSource;
import io.etcdaws.platform.etcd.client.EtcdWatch;
import io.etcdaws.platform.os.Threads;
import java.io.Closeable;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;

/** Reads one watch on its own thread, and puts the changes into batches. So etcd never waits for the store. */
final class WatchReader implements Closeable {
    /** {@link #take} waits this long for the end of a revision. */
    private static final Duration FOR_A_REVISION = Duration.ofSeconds(1);

    /** The next revision cannot be recorded, now or later. The log shows the message after the word "because". */
    static class Gap extends IOException {
        Gap(String because) {
            super(because);
        }
    }

    /** The member has other changes in the last saved revision than the backup. */
    static final class OtherChanges extends Gap {
        OtherChanges(long revision) {
            super("etcd has other changes in revision " + revision + " than the backup");
        }
    }

    private final EtcdWatch watch;
    private final ClusterId history;
    private final ChangeTimestamper times;
    private final LeaseTtlRecorder leases;
    private final ChangesAwaitingLeases waiting;
    private final UploadSpillBuffer.Limits limits;
    private final Threads.Task<?> reader;

    /** The reading thread holds this lock while a revision is incomplete. */
    private final ReentrantLock lock = new ReentrantLock(true);

    private final AtomicLong changes = new AtomicLong();

    /** The member had this revision when the watch began. */
    private final long caughtUpAt;

    private long bytes;
    private ChangeBatch batch;

    private volatile long received;
    private volatile long untakenBytes;
    private volatile Optional<Exception> end = Optional.empty();

    private WatchReader(
            EtcdWatch watch,
            ClusterId history,
            long after,
            long ofMember,
            WatchOverlapCheck overlap,
            ChangeTimestamper times,
            LeaseTtlRecorder leases,
            UploadSpillBuffer.Limits limits)
            throws IOException {
        this.watch = watch;
        this.caughtUpAt = ofMember;
        this.history = history;
        this.times = times;
        this.leases = leases;
        this.waiting = new ChangesAwaitingLeases(leases);
        this.limits = limits;
        this.batch = new ChangeBatch(history, after, limits);
        this.received = after;
        this.reader = Threads.start("etcd-aws-watch", () -> {
            try (watch) {
                readAfter(after, overlap);
                return end;
            }
        });
    }

    /** The watch begins one revision early, because some versions of etcd leave out the deletions of a first revision at which etcd has compacted. */
    static WatchReader start(
            ChangeSource member,
            ClusterId cluster,
            ClusterId history,
            long after,
            long ofMember,
            WatchOverlapCheck overlap,
            ChangeTimestamper times,
            ChangeRecorder.Parts parts)
            throws IOException {
        EtcdWatch watch = member.watch(cluster, after);
        try {
            // The first answer has no changes. It says whether etcd allows the watch.
            watch.read(_ -> {});
        } catch (IOException | RuntimeException e) {
            watch.close();
            throw e;
        }
        return new WatchReader(
                watch,
                history,
                after,
                ofMember,
                overlap,
                times,
                new LeaseTtlRecorder(member, parts.clock()),
                parts.limits());
    }

    /** Returns the last complete revision. */
    long received() {
        return received;
    }

    /** Returns how many changes the watch has sent, including those of an incomplete revision. */
    long changes() {
        return changes.get();
    }

    /** Returns whether the changes should be saved before their time, because a whole interval of them might not fit. */
    boolean isFillingUp() {
        return untakenBytes > limits.diskBytes() / 8 + limits.memoryBytes();
    }

    /** Returns why no more changes will come. */
    Optional<Exception> end() {
        return end;
    }

    /** Returns the revisions since the last call, or empty if there are none or a long one is still being read. */
    Optional<ChangeBatch> take() throws IOException {
        if (!lockBetweenRevisions()) {
            return Optional.empty();
        }
        try {
            ChangeBatch taken = batch;
            if (taken.isEmpty()) {
                return Optional.empty();
            }
            batch = new ChangeBatch(history, taken.last(), limits);
            untakenBytes = 0;
            return Optional.of(taken);
        } finally {
            lock.unlock();
        }
    }

    private boolean lockBetweenRevisions() {
        try {
            return lock.tryLock(FOR_A_REVISION.toMillis(), TimeUnit.MILLISECONDS);
        } catch (InterruptedException _) {
            throw Threads.cancelled();
        }
    }

    private void readAfter(long after, WatchOverlapCheck overlap) {
        try {
            readUntilEnd(change -> {
                changes.incrementAndGet();
                if (change.revision() > after) {
                    accept(Optional.of(change));
                } else {
                    overlap.sentAgain(change);
                }
            });
        } catch (EtcdWatch.Compacted | KeyChange.TooLarge e) {
            end = Optional.of(new Gap(String.valueOf(e.getMessage())));
        } catch (IOException | RuntimeException e) {
            end = Optional.of(e);
        } catch (Error e) {
            end = Optional.of(new IOException(e));
        } finally {
            if (lock.isHeldByCurrentThread()) {
                lock.unlock();
            }
        }
    }

    /** Reads the watch. The changes that wait for their leases are added to the batch as soon as the watch is silent or fails. */
    private void readUntilEnd(EtcdWatch.Listener listener) throws IOException {
        try {
            while (end.isEmpty()) {
                if (waiting.isEmpty() || watch.hasNextAnswerBegun()) {
                    watch.read(listener);
                    accept(Optional.empty());
                } else {
                    addFirstWaiting();
                }
            }
        } finally {
            while (end.isEmpty() && !waiting.isEmpty()) {
                addFirstWaiting();
            }
        }
    }

    private void accept(Optional<KeyChange> entry) throws IOException {
        waiting.add(entry);
        while (waiting.isFirstDue()) {
            addFirstWaiting();
        }
    }

    private void addFirstWaiting() throws IOException {
        try {
            Optional<KeyChange> change = waiting.take();
            if (change.isPresent()) {
                add(change.get());
            } else if (lock.isHeldByCurrentThread()) {
                endRevision();
            }
        } catch (IOException | RuntimeException | Error e) {
            waiting.clear(); // The queue is cleared, because a later entry would end a revision that lacks this change.
            throw e;
        }
    }

    private void endRevision() {
        batch.endRevision();
        received = batch.last();
        untakenBytes = batch.bytes();
        lock.unlock();
    }

    private void add(KeyChange change) throws IOException {
        if (lock.isHeldByCurrentThread() && change.revision() != batch.begun()) {
            endRevision();
        }
        if (!lock.isHeldByCurrentThread()) {
            lock.lock();
            beginRevision(change.revision());
        }
        if (batch.isFull()) {
            String room = "in memory or in " + limits.directory();
            throw batch.isEmpty()
                    ? new Gap("revision " + change.revision() + " does not fit " + room)
                    : new IOException("no more changes fit " + room);
        }
        leases.record(change, batch);
        bytes += change.key().size() + change.value().size();
        batch.add(change);
    }

    private void beginRevision(long revision) throws IOException {
        if (revision > received + 1) {
            throw new Gap("etcd's watch left out revision " + (received + 1));
        }
        if (ExtraSnapshotRules.endsCatchingUp(bytes, caughtUpAt - received)) {
            throw new Gap(ExtraSnapshotRules.WHY_NOT_READ);
        }
        if (revision <= received) {
            throw new IOException("etcd's watch repeated revision " + revision);
        }
        batch.beginRevision(times.date(revision));
    }

    /** Ends the watch, and discards what was not taken. */
    @Override
    public void close() throws IOException {
        end = Optional.of(new IOException("the recording has ended"));
        watch.close();
        reader.cancel();
        lock.lock();
        try {
            batch.close();
        } finally {
            lock.unlock();
        }
    }
}
