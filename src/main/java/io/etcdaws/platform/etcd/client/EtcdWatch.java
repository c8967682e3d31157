package io.etcdaws.platform.etcd.client;

import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.platform.etcd.KeyChange;
import io.etcdaws.platform.protobuf.EtcdFieldNumbers;
import io.etcdaws.platform.protobuf.ProtobufReader;
import io.etcdaws.platform.protobuf.ProtobufWriter;
import java.io.BufferedInputStream;
import java.io.Closeable;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.util.ByteString;

/** All changes of a member's keys from a revision on, in their order. etcd waits while they are not read. For one thread, but any may close it. */
public final class EtcdWatch implements Closeable {
    /** The connection ends before that if it is idle. */
    private static final Duration LONGEST_SILENCE = EtcdConnection.LONGER_THAN_ANY_DEADLINE.multipliedBy(2);

    /** As the first key and as the end of a range, it means all keys. */
    private static final ByteString ALL = ByteString.fromInts(0);

    /** The member has deleted that part of its history. */
    public static final class Compacted extends IOException {
        private final long revision;

        Compacted(long revision) {
            super("etcd has compacted its history up to revision " + revision);
            this.revision = revision;
        }

        public long revision() {
            return revision;
        }
    }

    public interface Listener {
        void changed(KeyChange change) throws IOException;
    }

    private final DataInputStream answers;
    private final ClusterId cluster;

    public EtcdWatch(InputStream answers, ClusterId cluster) {
        this.answers = new DataInputStream(new BufferedInputStream(answers, 64 * 1024));
        this.cluster = cluster;
    }

    static CompletionStage<EtcdWatch> start(V3Api api, ClusterId cluster, long revision, Optional<String> token) {
        // No fragments: etcd needs minutes of CPU time to cut a million deletions into them. An answer is read as a
        // stream instead.
        ProtobufWriter create = new ProtobufWriter()
                .bytes(EtcdFieldNumbers.WATCH_CREATE_REQUEST_KEY, ALL)
                .bytes(EtcdFieldNumbers.WATCH_CREATE_REQUEST_RANGE_END, ALL)
                .number(EtcdFieldNumbers.WATCH_CREATE_REQUEST_START_REVISION, revision);
        return new GrpcCall(
                        api.requests().connections(),
                        api.grpcUrl(),
                        "Watch/Watch",
                        LONGEST_SILENCE,
                        new ReadBatchingTransport())
                .start(new ProtobufWriter().message(EtcdFieldNumbers.WATCH_REQUEST_CREATE_REQUEST, create), token)
                .thenApply(answers -> new EtcdWatch(answers, cluster));
    }

    /** Waits for etcd's next answer, which has whole revisions, and passes its changes on. */
    public void read(Listener listener) throws IOException {
        answers.readByte();
        ProtobufReader answer = new ProtobufReader(answers, Integer.toUnsignedLong(answers.readInt()));
        Optional<String> cancelled = Optional.empty();
        while (answer.next()) {
            switch (answer.field()) {
                case EtcdFieldNumbers.RESPONSE_HEADER -> requireCluster(answer.message());
                case EtcdFieldNumbers.WATCH_RESPONSE_CANCELED -> cancelled = Optional.of("it gave no reason");
                case EtcdFieldNumbers.WATCH_RESPONSE_COMPACT_REVISION -> throw new Compacted(answer.number());
                case EtcdFieldNumbers.WATCH_RESPONSE_CANCEL_REASON ->
                    cancelled = Optional.of(answer.bytes().utf8String());
                case EtcdFieldNumbers.WATCH_RESPONSE_EVENTS -> readEvent(answer.message(), listener);
                default -> {}
            }
        }
        if (cancelled.isPresent()) {
            throw EtcdErrorClassifier.of(new HttpReply(
                    "etcd has ended the watch", 200, Optional.empty(), Optional.empty(), cancelled.get()));
        }
    }

    /** Whether some of the next answer has arrived, so that {@link #read} does not wait for another write. */
    public boolean hasNextAnswerBegun() throws IOException {
        return answers.available() > 0;
    }

    private void requireCluster(ProtobufReader header) throws IOException {
        while (header.next()) {
            if (header.field() == EtcdFieldNumbers.RESPONSE_HEADER_CLUSTER_ID
                    && !new ClusterId(header.number()).equals(cluster)) {
                throw new IOException("the member does not belong to cluster " + cluster + " any more");
            }
        }
    }

    /** The event's type is not needed: a deletion has no version. */
    private static void readEvent(ProtobufReader event, Listener listener) throws IOException {
        while (event.next()) {
            if (event.field() == EtcdFieldNumbers.EVENT_KV) {
                listener.changed(KeyChange.read(event.message()));
            }
        }
    }

    @Override
    public void close() throws IOException {
        answers.close();
    }
}
