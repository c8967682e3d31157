package io.etcdaws.platform.etcd.client;

import io.etcdaws.Samples;
import io.etcdaws.backup.store.FaultyStore;
import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.platform.etcd.EtcdException;
import io.etcdaws.platform.etcd.KeysHash;
import io.etcdaws.platform.etcd.MemberSnapshot;
import io.etcdaws.platform.files.BulkInputStream;
import io.etcdaws.platform.protobuf.ProtobufWriter;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.LongFunction;
import java.util.function.LongUnaryOperator;
import java.util.function.Supplier;
import org.apache.pekko.util.ByteString;
import org.awaitility.Awaitility;

/** A member whose every revision writes one key. Its watches speak etcd's protocol. */
public final class FakeChangeSource implements ChangeSource {
    public boolean isDown;
    public boolean isCutOff;
    public volatile Runnable beforeHash = () -> {};
    public volatile Runnable beforePosition = () -> {};
    public long usersVersion;
    public long bytesInUse;
    public int snapshotsBegun;
    public volatile long lease;
    public volatile int paddingBytes;
    public volatile Supplier<OptionalLong> timeToLive = OptionalLong::empty;
    public volatile LongFunction<CompletionStage<OptionalLong>> timeToLiveWithoutLogin =
            _ -> CompletableFuture.supplyAsync(timeToLive, Runnable::run);
    public volatile LongUnaryOperator leaseOfRevision = _ -> lease;
    public volatile int keysPerRevision = 1;
    public volatile int revisionsPerAnswer = 1000;

    private final List<Answers> watches = new ArrayList<>();
    private long revision = 1;
    private long compacted;

    /** Returns the last revision. */
    public synchronized long write(long revisions) {
        revision += revisions;
        notifyAll();
        return revision;
    }

    /** Deletes the history before the present revision. */
    public synchronized void compact() {
        compacted = revision;
    }

    /** The watches that exist now stay open, but send nothing more. */
    public synchronized void stallWatches() {
        watches.forEach(it -> it.stalled = true);
    }

    /** The watches that exist now send only so many more bytes. */
    public synchronized void allowBytes(long bytes) {
        watches.forEach(it -> it.allowedBytes = bytes);
        notifyAll();
    }

    public synchronized int watchesBegun() {
        return watches.size();
    }

    /** Waits until each watch's reader has dealt with all that it will get. */
    public void awaitWatchesRead() {
        if (!areWatchesRead()) {
            Awaitility.await("the watches to be read")
                    .atMost(Duration.ofMinutes(10)) // A slow test reads 280 MB.
                    .pollDelay(Duration.ZERO)
                    .pollInterval(Duration.ofMillis(1))
                    .until(this::areWatchesRead);
        }
    }

    private synchronized boolean areWatchesRead() {
        return watches.stream().allMatch(Answers::isRead);
    }

    /** What a watch throws if its revision is gone. */
    public static EtcdWatch.Compacted compactedAt(long revision) {
        return new EtcdWatch.Compacted(revision);
    }

    @Override
    public synchronized Position position() {
        beforePosition.run();
        if (isDown) {
            throw new EtcdException(EtcdException.Kind.CONNECTION_REFUSED, "connection refused");
        }
        return new Position(Samples.CLUSTER, revision, bytesInUse);
    }

    @Override
    public Confirmed confirmed() {
        if (isCutOff) {
            throw new EtcdException(EtcdException.Kind.TIMED_OUT, "no answer in time");
        }
        return new Confirmed(Samples.CLUSTER, position().revision());
    }

    @Override
    public synchronized EtcdWatch watch(ClusterId cluster, long first) {
        Answers answers = new Answers(first);
        watches.add(answers);
        return new EtcdWatch(answers, cluster);
    }

    @Override
    public OptionalLong timeToLive(long id) {
        return timeToLive.get();
    }

    @Override
    public CompletionStage<OptionalLong> timeToLiveWithoutLogin(long id) {
        return timeToLiveWithoutLogin.apply(id);
    }

    @Override
    public long usersVersion(OptionalLong last) {
        return usersVersion;
    }

    @Override
    public CompletionStage<KeysHash> hash(long upTo) {
        beforeHash.run();
        return CompletableFuture.failedFuture(new EtcdException(EtcdException.Kind.UNSUPPORTED, "no hash"));
    }

    @Override
    public MemberSnapshot snapshot() {
        snapshotsBegun++;
        return FaultyStore.member(position().revision(), new byte[0]).withUsersVersion(OptionalLong.of(usersVersion));
    }

    private static ByteBuffer frame(ProtobufWriter answer) {
        return ByteBuffer.allocate(1 + Integer.BYTES + answer.size())
                .put((byte) 0)
                .putInt(answer.size())
                .put(answer.toBytes())
                .flip();
    }

    /** The bytes of one watch. The member's monitor guards it. */
    private final class Answers extends BulkInputStream {
        private ByteBuffer unread = frame(new ProtobufWriter().number(3, 1));
        private long next;
        private long allowedBytes = Long.MAX_VALUE;
        private boolean stalled;
        private boolean waits;
        private boolean closed;

        Answers(long first) {
            next = first;
        }

        boolean isRead() {
            return closed || (waits && !hasNews());
        }

        private boolean hasNews() {
            return allowedBytes > 0 && (unread.hasRemaining() || (!stalled && next <= revision));
        }

        @Override
        public int read(byte[] into, int from, int length) throws IOException {
            synchronized (FakeChangeSource.this) {
                awaitNews();
                if (!unread.hasRemaining()) {
                    unread = frame(next < compacted ? new ProtobufWriter().number(5, compacted) : events());
                }
                int count = (int) Math.min(allowedBytes, Math.min(length, unread.remaining()));
                allowedBytes -= count;
                unread.get(into, from, count);
                return count;
            }
        }

        @Override
        public int available() {
            synchronized (FakeChangeSource.this) {
                return hasNews() ? 1 : 0;
            }
        }

        private void awaitNews() throws IOException {
            waits = true;
            try {
                while (!closed && !hasNews()) {
                    FakeChangeSource.this.wait();
                }
            } catch (InterruptedException _) {
                throw new InterruptedIOException();
            }
            waits = false;
            if (closed) {
                throw new IOException("closed");
            }
        }

        private ProtobufWriter events() {
            ProtobufWriter answer = new ProtobufWriter();
            for (long end = Math.min(revision + 1, next + revisionsPerAnswer); next < end; next++) {
                ProtobufWriter key = new ProtobufWriter()
                        .bytes(1, ByteString.fromString("key"))
                        .number(3, next)
                        .number(4, 1)
                        .number(6, leaseOfRevision.applyAsLong(next))
                        .bytes(
                                5,
                                ByteString.fromString(
                                        Long.toHexString(next * 0x9e3779b97f4a7c15L) + " ".repeat(paddingBytes)));
                for (int keys = 0; keys < keysPerRevision; keys++) {
                    answer.message(11, new ProtobufWriter().message(2, key));
                }
            }
            return answer;
        }

        @Override
        public void close() {
            synchronized (FakeChangeSource.this) {
                closed = true;
                FakeChangeSource.this.notifyAll();
            }
        }
    }
}
