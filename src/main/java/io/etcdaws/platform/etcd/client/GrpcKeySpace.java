package io.etcdaws.platform.etcd.client;

import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.model.etcd.EtcdEndpoint;
import io.etcdaws.platform.etcd.EtcdClient;
import io.etcdaws.platform.etcd.EtcdException;
import io.etcdaws.platform.etcd.KeyChange;
import io.etcdaws.platform.os.Retry;
import io.etcdaws.platform.protobuf.EtcdFieldNumbers;
import io.etcdaws.platform.protobuf.ProtobufReader;
import io.etcdaws.platform.protobuf.ProtobufWriter;
import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.apache.pekko.http.javadsl.model.headers.Connection;
import org.apache.pekko.util.ByteString;

/** The keys of a cluster, through gRPC calls to one of its voters. For one thread. */
public final class GrpcKeySpace implements KeySpace {
    private static final Duration LONGEST_SILENCE = Duration.ofMinutes(1);
    private static final ByteString ZERO = ByteString.fromInts(0);

    /** etcd builds a page in its memory, but also counts all further keys for each page. So pages are neither large nor small. */
    private static final long PAGE_BYTES = 8 * 1024 * 1024;

    private static final long FIRST_PAGE_KEYS = 64;
    private static final long MOST_PAGE_KEYS = 16 * 1024;
    private static final int MOD_REVISION = 2;

    private interface Reading<T> {
        T read(ProtobufReader answer) throws IOException;
    }

    private record Page(ByteString last, long bytes, boolean more) {}

    private final HttpEtcdClient client;
    private final EtcdEndpoint member;
    private final ClusterId cluster;
    private Optional<String> token = Optional.empty();
    private boolean readsThroughLog;

    /** The connection of the last write, if it has succeeded. An undo can make thousands of them. It ends with the command. */
    private Optional<GrpcCall.Connection> ofWrites = Optional.empty();

    public GrpcKeySpace(HttpEtcdClient client, EtcdEndpoint member, ClusterId cluster) {
        this.client = client;
        this.member = member;
        this.cluster = cluster;
    }

    @Override
    public long revision() throws IOException {
        return range(
                new ProtobufWriter()
                        .bytes(EtcdFieldNumbers.RANGE_REQUEST_KEY, ZERO)
                        .number(EtcdFieldNumbers.RANGE_REQUEST_COUNT_ONLY, 1),
                this::readHeader);
    }

    @Override
    public void read(ByteString first, ByteString end, long revision, EtcdWatch.Listener listener) throws IOException {
        ByteString from = first;
        for (long limit = FIRST_PAGE_KEYS; ; ) {
            ProtobufWriter request = new ProtobufWriter()
                    .bytes(EtcdFieldNumbers.RANGE_REQUEST_KEY, from)
                    .bytes(EtcdFieldNumbers.RANGE_REQUEST_RANGE_END, end)
                    .number(EtcdFieldNumbers.RANGE_REQUEST_LIMIT, limit)
                    .number(EtcdFieldNumbers.RANGE_REQUEST_REVISION, revision);
            Page page;
            try {
                page = range(request, answer -> readPage(answer, listener));
            } catch (EtcdException e) {
                if (e.isCompacted()) {
                    throw new Compacted(revision);
                }
                throw e;
            }
            if (!page.more()) {
                return;
            }
            from = page.last().concat(ZERO);
            limit = Math.clamp(Math.min(4 * limit, limit * PAGE_BYTES / page.bytes()), 1, MOST_PAGE_KEYS);
        }
    }

    @Override
    public boolean hasAny(ByteString first, ByteString end) throws IOException {
        ProtobufWriter request = new ProtobufWriter()
                .bytes(EtcdFieldNumbers.RANGE_REQUEST_KEY, first)
                .bytes(EtcdFieldNumbers.RANGE_REQUEST_RANGE_END, end)
                .number(EtcdFieldNumbers.RANGE_REQUEST_LIMIT, 1);
        return range(request, answer -> readPage(answer, _ -> {})).bytes() > 0;
    }

    /** See {@link EtcdErrorClassifier#needsTransaction}. The transaction has no condition, so it never takes the branch that deletes. */
    private <T> T range(ProtobufWriter request, Reading<T> reading) throws IOException {
        if (!readsThroughLog) {
            try {
                return call("KV/Range", request, reading);
            } catch (EtcdException e) {
                if (!EtcdErrorClassifier.needsTransaction(e)) {
                    throw e;
                }
                readsThroughLog = true;
            }
        }
        ProtobufWriter never = deletion(ByteString.fromString(EtcdClient.LOCK_KEY));
        return call(
                "KV/Txn",
                new ProtobufWriter()
                        .message(
                                EtcdFieldNumbers.TXN_REQUEST_SUCCESS,
                                new ProtobufWriter().message(EtcdFieldNumbers.REQUEST_OP_RANGE, request))
                        .message(EtcdFieldNumbers.TXN_REQUEST_FAILURE, never),
                reading);
    }

    /** The answer of the only operation of a transaction. */
    private ProtobufReader rangeIn(ProtobufReader transaction) throws IOException {
        if (skipTo(transaction, EtcdFieldNumbers.TXN_RESPONSE_RESPONSES)) {
            ProtobufReader operation = transaction.message();
            if (skipTo(operation, EtcdFieldNumbers.RESPONSE_OP_RANGE)) {
                return operation.message();
            }
        }
        throw new EtcdException(EtcdException.Kind.GARBLED, member + " has answered a read without its keys");
    }

    private Page readPage(ProtobufReader whole, EtcdWatch.Listener listener) throws IOException {
        readHeader(whole);
        ProtobufReader answer = readsThroughLog ? rangeIn(whole) : whole;
        ByteString last = ZERO;
        long bytes = 0;
        boolean more = false;
        while (answer.next()) {
            if (answer.field() == EtcdFieldNumbers.RANGE_RESPONSE_KVS) {
                bytes += answer.number();
                KeyChange found = KeyChange.read(answer.message());
                last = found.key();
                listener.changed(found);
            }
            more |= answer.field() == EtcdFieldNumbers.RANGE_RESPONSE_MORE;
        }
        return new Page(last, bytes, more);
    }

    @Override
    public void readChanges(long first, long last, EtcdWatch.Listener listener) throws IOException {
        AtomicLong reached = new AtomicLong();
        try (EtcdWatch watch = new HttpChangeSource(client, member).watch(cluster, first)) {
            while (reached.get() < last) {
                watch.read(change -> {
                    reached.set(change.revision());
                    if (change.revision() <= last) {
                        listener.changed(change);
                    }
                });
            }
        }
    }

    @Override
    public Written write(List<Write> writes) throws IOException {
        ProtobufWriter all = new ProtobufWriter();
        writes.forEach(write -> all.message(
                EtcdFieldNumbers.TXN_REQUEST_SUCCESS,
                new ProtobufWriter().message(EtcdFieldNumbers.REQUEST_OP_TXN, guarded(write))));
        try {
            return withLogin(() -> sendWrite(all));
        } catch (EtcdException e) {
            if (Stream.of("too many operations", "request is too large", "larger than max")
                    .anyMatch(e.detail()::contains)) {
                throw new TooLarge(e.detail());
            }
            throw e;
        }
    }

    /** A transaction of its own within the large one. */
    private static ProtobufWriter guarded(Write write) {
        ProtobufWriter unchanged = new ProtobufWriter()
                .number(EtcdFieldNumbers.COMPARE_TARGET, MOD_REVISION)
                .bytes(EtcdFieldNumbers.COMPARE_KEY, write.key())
                .number(EtcdFieldNumbers.COMPARE_MOD_REVISION, write.revision());
        ProtobufWriter operation = write.value()
                .map(value -> new ProtobufWriter()
                        .message(
                                EtcdFieldNumbers.REQUEST_OP_PUT,
                                new ProtobufWriter()
                                        .bytes(EtcdFieldNumbers.PUT_REQUEST_KEY, write.key())
                                        .bytes(EtcdFieldNumbers.PUT_REQUEST_VALUE, value)))
                .orElseGet(() -> deletion(write.key()));
        return new ProtobufWriter()
                .message(EtcdFieldNumbers.TXN_REQUEST_COMPARE, unchanged)
                .message(EtcdFieldNumbers.TXN_REQUEST_SUCCESS, operation);
    }

    private static ProtobufWriter deletion(ByteString key) {
        return new ProtobufWriter()
                .message(
                        EtcdFieldNumbers.REQUEST_OP_DELETE_RANGE,
                        new ProtobufWriter().bytes(EtcdFieldNumbers.DELETE_RANGE_REQUEST_KEY, key));
    }

    private Written readWritten(ProtobufReader answer) throws IOException {
        long revision = readHeader(answer);
        List<Boolean> done = new ArrayList<>();
        while (answer.next()) {
            if (answer.field() == EtcdFieldNumbers.TXN_RESPONSE_RESPONSES) {
                ProtobufReader response = answer.message();
                done.add(skipTo(response, EtcdFieldNumbers.RESPONSE_OP_TXN)
                        && skipTo(response.message(), EtcdFieldNumbers.TXN_RESPONSE_SUCCEEDED));
            }
        }
        return new Written(revision, done);
    }

    /** Returns the revision. */
    private long readHeader(ProtobufReader answer) throws IOException {
        if (skipTo(answer, EtcdFieldNumbers.RESPONSE_HEADER)) {
            ProtobufReader header = answer.message();
            if (skipTo(header, EtcdFieldNumbers.RESPONSE_HEADER_CLUSTER_ID)
                    && new ClusterId(header.number()).equals(cluster)
                    && skipTo(header, EtcdFieldNumbers.RESPONSE_HEADER_REVISION)) {
                return header.number();
            }
        }
        throw new EtcdException(
                EtcdException.Kind.GARBLED, member + " does not belong to cluster " + cluster + " any more");
    }

    private static boolean skipTo(ProtobufReader message, int field) throws IOException {
        while (message.next()) {
            if (message.field() == field) {
                return true;
            }
        }
        return false;
    }

    private <T> T call(String method, ProtobufWriter request, Reading<T> reading) throws IOException {
        return withLogin(() ->
                receive(client.read(member, api -> callOf(api, method).start(request, token)), reading));
    }

    private Written sendWrite(ProtobufWriter request) throws IOException {
        AtomicReference<Optional<GrpcCall.Connection>> used = new AtomicReference<>(ofWrites);
        ofWrites = Optional.empty();
        try {
            Written written = receive(
                    client.read(member, api -> {
                        GrpcCall call = callOf(api, "KV/Txn");
                        GrpcCall.Connection connection =
                                used.get().filter(GrpcCall.Connection::isOpen).orElseGet(() -> call.new Connection());
                        used.set(Optional.of(connection));
                        return call.start(connection, request, token);
                    }),
                    this::readWritten);
            ofWrites = used.get();
            return written;
        } finally {
            if (ofWrites.isEmpty()) {
                used.get().ifPresent(GrpcCall.Connection::close);
            }
        }
    }

    /** Logs in only when etcd requires it, because that is slow. etcd has done nothing then, so the repetition is safe. */
    private <T> T withLogin(Retry.Attempt<T, IOException> call) throws IOException {
        try {
            return call.run();
        } catch (EtcdException e) {
            if (e.kind() != EtcdException.Kind.DENIED) {
                throw e;
            }
            token = EtcdException.await(client.read(member, V3Api::token));
            return call.run();
        }
    }

    private static GrpcCall callOf(V3Api api, String method) {
        return new GrpcCall(api.requests().connections(), api.grpcUrl(), method, LONGEST_SILENCE);
    }

    /** Reads the answer to its end, so that its connection can be used again. */
    private <T> T receive(CompletionStage<InputStream> call, Reading<T> reading) throws IOException {
        InputStream stream = EtcdException.await(call);
        try (DataInputStream answer = new DataInputStream(new BufferedInputStream(stream, 64 * 1024))) {
            answer.readByte();
            T result = reading.read(new ProtobufReader(answer, Integer.toUnsignedLong(answer.readInt())));
            answer.transferTo(OutputStream.nullOutputStream());
            return result;
        } catch (EOFException _) {
            throw new EtcdException(
                    EtcdException.Kind.BROKEN, member + " closed the connection before its answer was complete");
        } catch (IOException e) {
            if (e.getCause() instanceof EtcdException refusal) {
                throw refusal;
            }
            throw e;
        }
    }
}
