package io.etcdaws.backup.snapshot;

import io.etcdaws.model.ObservationText;
import io.etcdaws.platform.etcd.MemberSnapshot;
import io.etcdaws.platform.files.ScratchPlaceCheck;
import io.etcdaws.platform.os.Stopwatch;
import io.etcdaws.platform.os.Threads;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;

/**
 * Reads etcd's stream on a thread of its own, so that a slow store cannot keep it open: while it is open, etcd reuses no pages, and its
 * database grows with each write. What the store does not take in time waits in a file without a name.
 */
final class SnapshotStreamSpooler implements AutoCloseable {
    private static final int BUFFER_BYTES = 128 * 1024;
    private static final Duration POLL = Duration.ofMillis(100);

    /** A larger database has more room to grow, so the store gets another second for this many bytes. */
    private static final long BYTES_PER_SECOND = 5_000_000;

    /**
     * How long etcd's stream waits for the store in all, and where the rest goes.
     *
     * @param patience until the disk is used
     * @param timeout until the snapshot is given up if the disk has no room; empty for never
     * @param reserve bytes that stay free on that disk, which may be etcd's
     */
    record Limits(Duration patience, Optional<Duration> timeout, Path directory, long reserve) {
        static final Limits USUAL = new Limits(
                Duration.ofSeconds(5), Optional.of(Duration.ofSeconds(10)), Path.of("/var/tmp"), 1_000_000_000);

        Limits withoutTimeout() {
            return new Limits(patience, Optional.empty(), directory, reserve);
        }
    }

    /** Writes what it reads from etcd. */
    interface Filler {
        void fill(OutputStream spool) throws IOException;
    }

    private final Limits limits;
    private final SpoolFile file;

    /** Follows what the file holds. */
    private ByteBuffer offered = ByteBuffer.allocate(0);

    /** Each thread waits for it outside the monitor, until the other one has done something. */
    private CompletableFuture<Boolean> change = new CompletableFuture<>();

    private long size;
    private Duration waited = Duration.ZERO;
    private boolean filled;
    private boolean closed;
    private Optional<Throwable> failure = Optional.empty();

    private SnapshotStreamSpooler(Limits limits) {
        this.limits = limits;
        this.file = new SpoolFile(limits.directory(), limits.reserve());
    }

    /** Starts to read, and closes the member's stream as soon as that has ended or failed. */
    static SnapshotStreamSpooler start(MemberSnapshot member, Limits limits, Filler filler) {
        SnapshotStreamSpooler spool = new SnapshotStreamSpooler(limits);
        Threads.start("snapshot-reader", Executors.callable(() -> spool.fill(member, filler)));
        return spool;
    }

    private void fill(MemberSnapshot member, Filler filler) {
        try (member) {
            filler.fill(new OutputStream() {
                @Override
                public void write(int oneByte) throws IOException {
                    write(new byte[] {(byte) oneByte}, 0, 1);
                }

                @Override
                public void write(byte[] bytes, int from, int length) throws IOException {
                    offer(ByteBuffer.wrap(bytes, from, length));
                }
            });
        } catch (IOException | RuntimeException | Error e) {
            end(Optional.of(e));
            return;
        }
        end(Optional.empty());
    }

    private synchronized void end(Optional<Throwable> reason) {
        filled = true;
        failure = reason;
        changed();
    }

    private void offer(ByteBuffer bytes) throws IOException {
        synchronized (this) {
            offered = bytes;
            size += bytes.remaining();
            changed();
        }
        for (var next = nextChange(); !isTaken(bytes); next = nextChange()) {
            requireInTime();
            Stopwatch waiting = Threads.stopwatch();
            Threads.endsWithin(next, POLL);
            waited = waited.plus(waiting.elapsed());
        }
    }

    private synchronized boolean isTaken(ByteBuffer bytes) throws IOException {
        if (closed) {
            throw new IOException("the upload has ended");
        }
        return !bytes.hasRemaining() || (waited.compareTo(limits.patience()) >= 0 && file.append(bytes));
    }

    private void requireInTime() throws IOException {
        Duration charged = waited.minusSeconds(size / BYTES_PER_SECOND);
        if (limits.timeout().filter(timeout -> charged.compareTo(timeout) >= 0).isPresent()) {
            String advice = ScratchPlaceCheck.findObstacle(limits.directory())
                    .map(obstacle -> "It cannot wait on the disk, because " + obstacle)
                    .orElse(String.format(
                            Locale.ROOT,
                            "Make the store faster, or let the snapshot wait in %s: that must be on a disk with %s free, plus twice the size of a .db.gz",
                            limits.directory(),
                            ObservationText.size(limits.reserve())));
            throw new IOException(
                    "the snapshot was given up, because the store is too slow, and etcd's database grows while it waits. "
                            + advice);
        }
    }

    /** Writes everything, at the pace of the target. Fails if reading has failed. */
    void transferTo(OutputStream target) throws IOException {
        ByteBuffer buffer = ByteBuffer.allocate(BUFFER_BYTES);
        while (awaitAndTake(buffer.clear())) {
            target.write(buffer.array(), 0, buffer.position());
        }
    }

    private boolean awaitAndTake(ByteBuffer into) throws IOException {
        for (var next = nextChange(); isEmptyForNow(); next = nextChange()) {
            Threads.await(next);
        }
        return take(into);
    }

    private synchronized boolean isEmptyForNow() {
        return file.isEmpty() && !offered.hasRemaining() && !filled;
    }

    private synchronized boolean take(ByteBuffer into) throws IOException {
        if (failure.isPresent()) {
            if (failure.get() instanceof RuntimeException unchecked) {
                throw unchecked;
            }
            throw failure.get() instanceof IOException checked ? checked : new IOException(failure.get());
        }
        if (file.isEmpty()) {
            int count = Math.min(into.remaining(), offered.remaining());
            into.put(offered.slice(offered.position(), count));
            offered.position(offered.position() + count);
        } else {
            file.take(into);
        }
        changed();
        return into.position() > 0;
    }

    private synchronized CompletableFuture<Boolean> nextChange() {
        return change;
    }

    private synchronized void changed() {
        change.complete(true);
        change = new CompletableFuture<>();
    }

    @Override
    public synchronized void close() throws IOException {
        closed = true;
        changed();
        file.close();
    }
}
