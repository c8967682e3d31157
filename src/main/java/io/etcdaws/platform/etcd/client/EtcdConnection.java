package io.etcdaws.platform.etcd.client;

import io.etcdaws.platform.etcd.EtcdException;
import io.etcdaws.platform.etcd.EtcdException.Kind;
import io.etcdaws.platform.etcd.credentials.Credentials.Port;
import io.etcdaws.platform.http.AnswerLimits;
import java.net.ConnectException;
import java.net.NoRouteToHostException;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicReference;
import java.util.regex.Pattern;
import javax.net.ssl.SSLException;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.http.javadsl.ClientTransport;
import org.apache.pekko.http.javadsl.OutgoingConnection;
import org.apache.pekko.http.javadsl.OutgoingConnectionBuilder;
import org.apache.pekko.http.javadsl.model.HttpEntity;
import org.apache.pekko.http.javadsl.model.HttpHeader;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.settings.ClientConnectionSettings;
import org.apache.pekko.http.scaladsl.model.EntityStreamException;
import org.apache.pekko.http.scaladsl.model.IllegalResponseException;
import org.apache.pekko.http.scaladsl.model.ParsingException;
import org.apache.pekko.stream.Attributes;
import org.apache.pekko.stream.BoundedSourceQueue;
import org.apache.pekko.stream.KillSwitches;
import org.apache.pekko.stream.SharedKillSwitch;
import org.apache.pekko.stream.StreamLimitReachedException;
import org.apache.pekko.stream.StreamTcpException;
import org.apache.pekko.stream.javadsl.Flow;
import org.apache.pekko.stream.javadsl.Framing;
import org.apache.pekko.stream.javadsl.FramingTruncation;
import org.apache.pekko.stream.javadsl.Keep;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.stream.scaladsl.Framing.FramingException;
import org.apache.pekko.util.ByteString;
import org.jspecify.annotations.Nullable;

/** A connection to etcd, for one request at a time. Thread-safe. */
final class EtcdConnection {
    private static final int LARGEST_BODY_BYTES = 1024 * 1024;

    /** The needed metrics take about 500 bytes for each member that has ever joined since etcd started. */
    private static final long LARGEST_METRICS_BYTES = 8 * LARGEST_BODY_BYTES;

    static final Duration LONGER_THAN_ANY_DEADLINE = Duration.ofMinutes(5);

    private static final String START_OF_DUMP = "start of response: [";

    /** The first frame of a gRPC server: a length, the type 4, no flags, and stream 0. */
    private static final Pattern HTTP2_SETTINGS =
            Pattern.compile(Pattern.quote(START_OF_DUMP) + "00 00 .. 04( +00){5}");

    private record Asked(String label, boolean forMetrics, CompletableFuture<HttpReply> reply) {}

    private final ActorSystem<?> system;
    private final String baseUrl;
    private final SharedKillSwitch killSwitch;
    private final BoundedSourceQueue<HttpRequest> requests;
    private final CompletionStage<Done> end;
    private final AtomicReference<@Nullable Asked> asked = new AtomicReference<>();
    private volatile boolean connected;
    private volatile boolean ended;

    EtcdConnection(EtcdConnectionPool pool, Port port, String baseUrl) {
        this.system = pool.system();
        this.baseUrl = baseUrl;
        this.killSwitch = KillSwitches.shared(baseUrl);
        OutgoingConnectionBuilder builder = pool.builderFor(port, baseUrl, new AbortableTransport(pool.transport()));
        var running = Source.<HttpRequest>queue(1)
                .viaMat(baseUrl.startsWith("https:") ? builder.https() : builder.http(), Keep.both())
                .mapAsync(1, this::readBody)
                .toMat(Sink.foreach(this::answered), Keep.both())
                // The caller handles failures.
                .addAttributes(Attributes.logLevels(
                        Attributes.logLevelOff(), Attributes.logLevelOff(), Attributes.logLevelOff()))
                .run(system);
        this.requests = running.first().first();
        this.end = running.second();
        running.first().second().thenRunAsync(() -> connected = true, system.executionContext());
        end.whenCompleteAsync((_, failure) -> ended(failure), system.executionContext());
    }

    /**
     * Sends a request after the reply to the previous one.
     *
     * @param label names the server in messages
     * @return the reply, or an {@link EtcdException}
     */
    CompletionStage<HttpReply> ask(HttpRequest request, String label) {
        Asked now = new Asked(label, request.getUri().path().equals(MemberMetrics.PATH), new CompletableFuture<>());
        asked.set(now);
        if (!requests.offer(request).isEnqueued() || ended) {
            // The connection closed before the request.
            end.whenCompleteAsync((_, failure) -> ended(failure), system.executionContext());
        }
        return now.reply();
    }

    private CompletionStage<HttpReply> readBody(HttpResponse response) {
        Asked now = asked.get();
        String from = now == null ? baseUrl : now.label();
        if (response.entity() instanceof HttpEntity.Strict strict) {
            // Already complete, so no stream is needed.
            return CompletableFuture.completedFuture(reply(from, response, text(strict)));
        }
        if (now != null && now.forMetrics() && response.status().isSuccess()) {
            return readMetrics(response.entity())
                    .thenApplyAsync(
                            lines -> reply(from, response, String.join("\n", lines)), system.executionContext());
        }
        return AnswerLimits.inFewPieces(response.entity())
                .toStrict(LONGER_THAN_ANY_DEADLINE.toMillis(), LARGEST_BODY_BYTES, system.classicSystem())
                .thenApplyAsync(strict -> reply(from, response, text(strict)), system.executionContext());
    }

    private static String text(HttpEntity.Strict body) {
        AnswerLimits.requireFewNodes(body.getData());
        return body.getData().utf8String();
    }

    private CompletionStage<List<String>> readMetrics(HttpEntity page) {
        return AnswerLimits.inFewPieces(page.withoutSizeLimit())
                .getDataBytes()
                .via(Framing.delimiter(ByteString.fromString("\n"), LARGEST_BODY_BYTES, FramingTruncation.ALLOW))
                .map(ByteString::utf8String)
                .filter(MemberMetrics::isNeeded)
                .limitWeighted(LARGEST_METRICS_BYTES, line -> (long) line.length())
                .runWith(Sink.seq(), system);
    }

    private static HttpReply reply(String from, HttpResponse response, String body) {
        return new HttpReply(
                from,
                response.status().intValue(),
                response.getHeader("X-Etcd-Cluster-Id").map(HttpHeader::value),
                response.getHeader("Date").map(HttpHeader::value),
                body);
    }

    private void answered(HttpReply reply) {
        Asked now = asked.getAndSet(null);
        if (now != null) {
            // Leaves the thread of the stream.
            system.executionContext().execute(() -> now.reply().complete(reply));
        }
    }

    private void ended(@Nullable Throwable failure) {
        ended = true;
        Asked now = asked.getAndSet(null);
        if (now != null) {
            Throwable why = failure == null ? new EtcdException(Kind.BROKEN, "closed") : failure;
            now.reply().completeExceptionally(classifyFailure(why, now.label()));
        }
    }

    String baseUrl() {
        return baseUrl;
    }

    boolean isConnected() {
        return connected;
    }

    boolean isOpen() {
        return !ended;
    }

    /** Closes it after the current request. */
    void close() {
        try {
            requests.complete();
        } catch (IllegalStateException _) {
            // etcd may close it at any moment.
        }
    }

    /** Closes it now, which makes etcd cancel a call that hangs. */
    void abort(EtcdException why) {
        killSwitch.abort(why);
    }

    private EtcdException classifyFailure(Throwable failure, String label) {
        Optional<String> excess = AnswerLimits.excess(failure, LARGEST_BODY_BYTES);
        if (excess.isPresent()) {
            return new EtcdException(Kind.GARBLED, label + ": the answer is " + excess.get());
        }
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            String message = cause.getMessage() == null ? cause.toString() : cause.getMessage();
            if (cause instanceof EtcdException known) {
                return new EtcdException(known.kind(), label + ": " + message);
            }
            if (cause instanceof SSLException) {
                return new EtcdException(Kind.TLS, label + ": TLS: " + rootMessage(cause));
            }
            if (cause instanceof ConnectException
                    && message.toLowerCase(Locale.ROOT).contains("refused")) {
                return new EtcdException(Kind.CONNECTION_REFUSED, label + ": connection refused");
            }
            if (cause instanceof ConnectException
                    || cause instanceof NoRouteToHostException
                    || cause instanceof UnknownHostException
                    || cause instanceof SocketTimeoutException) {
                return new EtcdException(Kind.NO_CONNECTION, label + ": no connection (" + message + ")");
            }
            if (cause instanceof StreamLimitReachedException
                    || cause instanceof FramingException
                    || cause instanceof EntityStreamException
                    || cause instanceof IllegalResponseException
                    || cause instanceof ParsingException) {
                return new EtcdException(Kind.GARBLED, label + ": " + describeGarbage(message));
            }
        }
        boolean connecting = failure instanceof StreamTcpException
                && String.valueOf(failure.getMessage()).startsWith("Tcp command [Connect(");
        String likely = baseUrl.startsWith("https:")
                ? "etcd is stopping, does not use TLS, requires a client certificate, or serves only gRPC there"
                : "etcd is stopping, requires TLS, or serves only gRPC there";
        return connecting
                ? new EtcdException(Kind.NO_CONNECTION, label + ": no connection (" + rootMessage(failure) + ")")
                : new EtcdException(
                        Kind.BROKEN, label + ": the connection was closed without an answer (" + likely + ")");
    }

    /** Pekko's message about another protocol ends with the first bytes of the answer, in hexadecimal. */
    private static String describeGarbage(String message) {
        if (HTTP2_SETTINGS.matcher(message).find()) {
            return "this port serves only gRPC. If etcd runs with --listen-client-http-urls, set etcd.client-http-port to that port";
        }
        return message.contains(START_OF_DUMP) ? "the answer is not HTTP" : "unexpected answer (" + message + ")";
    }

    /** The last cause is the clearest: {@code No subject alternative names matching IP address …}. */
    private static String rootMessage(Throwable failure) {
        Throwable cause = failure;
        while (cause.getCause() != null) {
            cause = cause.getCause();
        }
        return cause.getMessage() == null ? cause.toString() : cause.getMessage();
    }

    /** A connection that can be closed at once. Pekko HTTP would wait for the pending response. */
    private final class AbortableTransport extends ClientTransport {
        private final ClientTransport plain;

        AbortableTransport(ClientTransport plain) {
            this.plain = plain;
        }

        @Override
        public Flow<ByteString, ByteString, CompletionStage<OutgoingConnection>> connectTo(
                String host, int port, ClientConnectionSettings settings, org.apache.pekko.actor.ActorSystem classic) {
            return Flow.of(ByteString.class)
                    .via(killSwitch.flow())
                    .viaMat(plain.connectTo(host, port, settings, classic), Keep.right())
                    .via(killSwitch.flow());
        }
    }
}
