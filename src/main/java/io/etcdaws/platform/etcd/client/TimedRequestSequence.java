package io.etcdaws.platform.etcd.client;

import static java.util.concurrent.CompletableFuture.failedFuture;

import io.etcdaws.model.etcd.PeerUrl;
import io.etcdaws.platform.etcd.EtcdException;
import io.etcdaws.platform.etcd.EtcdException.Kind;
import io.etcdaws.platform.etcd.credentials.Credentials.Login;
import io.etcdaws.platform.etcd.credentials.Credentials.Port;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import org.apache.pekko.actor.Cancellable;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The requests of one probe or call, with a common timeout. Thread-safe. */
final class TimedRequestSequence {
    enum Purpose {
        /** Changes nothing, so it may reuse a connection and be repeated. */
        QUESTION,
        /** Sent once, over a new connection. */
        CHANGE
    }

    private static final Logger log = LoggerFactory.getLogger(TimedRequestSequence.class);

    private final EtcdConnectionPool connections;
    private final Purpose purpose;
    private final Cancellable timer;
    private final Set<Exchange> open = new LinkedHashSet<>();
    private Optional<String> ended = Optional.empty();
    private volatile boolean anyAnswer;

    TimedRequestSequence(EtcdConnectionPool connections, Purpose purpose, Duration deadline) {
        this.connections = connections;
        this.purpose = purpose;
        this.timer = after(deadline, () -> end("within " + inWords(deadline)));
    }

    <T> CompletionStage<T> get(String baseUrl, String path, Function<HttpReply, T> reader) {
        return send(baseUrl, HttpRequest.GET(path)).thenApply(reply -> reply.read(reader));
    }

    /** Sends to a client port. */
    CompletionStage<HttpReply> send(String baseUrl, HttpRequest request) {
        return send(Port.CLIENT, baseUrl, request);
    }

    /** Any HTTP status counts as an answer. Fails with an {@link EtcdException}. */
    CompletionStage<HttpReply> send(Port port, String baseUrl, HttpRequest request) {
        String label =
                request.method().name() + " " + baseUrl + request.getUri().path();
        // Members may advertise invalid URLs.
        if (baseUrl.startsWith("https:") && connections.credentials().tls().isEmpty()) {
            return failedFuture(new EtcdException(
                    Kind.TLS, "it advertises " + baseUrl + ", but etcd.client-scheme and etcd.peer-scheme are http"));
        }
        Exchange exchange;
        synchronized (this) {
            if (ended.isPresent()) {
                // TIMED_OUT says that something listens there.
                Kind kind = anyAnswer ? Kind.TIMED_OUT : Kind.NO_CONNECTION;
                return failedFuture(new EtcdException(kind, label + ": not sent, no time left " + ended.get()));
            }
            try {
                PeerUrl.parse(baseUrl);
                exchange = new Exchange(port, baseUrl, request, label);
            } catch (RuntimeException e) {
                return failedFuture(new EtcdException(
                        Kind.INVALID, "'" + baseUrl + "' is not a valid URL (" + e.getMessage() + ")"));
            }
            open.add(exchange);
        }
        return exchange.reply.whenComplete((_, _) -> forget(exchange));
    }

    Optional<Login> login() {
        return connections.credentials().login();
    }

    EtcdConnectionPool connections() {
        return connections;
    }

    /** Runs an action later, even after the timeout. */
    Cancellable after(Duration delay, Runnable action) {
        ActorSystem<?> system = connections.system();
        return system.scheduler().scheduleOnce(delay, action, system.executionContext());
    }

    void close() {
        timer.cancel();
        end("before the timeout");
    }

    private synchronized void forget(Exchange exchange) {
        open.remove(exchange);
    }

    private void end(String why) {
        Set<Exchange> aborted;
        synchronized (this) {
            if (ended.isEmpty()) {
                ended = Optional.of(why);
            }
            aborted = Set.copyOf(open);
        }
        // Outside the lock, because callbacks run now.
        aborted.forEach(exchange -> exchange.abort(why));
    }

    private static String inWords(Duration duration) {
        return duration.toMillis() % 1000 == 0 ? duration.toSeconds() + " s" : duration.toMillis() + " ms";
    }

    private final class Exchange {
        private final Port port;
        private final String baseUrl;
        private final HttpRequest request;
        private final String label;
        private final CompletableFuture<HttpReply> reply = new CompletableFuture<>();

        /** Null once the reply has arrived, because others may then use the connection. */
        private final AtomicReference<@Nullable EtcdConnection> connection = new AtomicReference<>();

        Exchange(Port port, String baseUrl, HttpRequest request, String label) {
            this.port = port;
            this.baseUrl = baseUrl;
            this.request = request;
            this.label = label;
            send(purpose == Purpose.QUESTION ? connections.takeIdle(baseUrl) : Optional.empty());
        }

        private void send(Optional<EtcdConnection> kept) {
            EtcdConnection through = kept.orElseGet(() -> new EtcdConnection(connections, port, baseUrl));
            connection.set(through);
            if (reply.isDone()) {
                through.abort(new EtcdException(Kind.TIMED_OUT, label + ": timed out"));
                return;
            }
            through.ask(request, label).whenComplete((answer, failure) -> {
                if (failure == null) {
                    answered(through, answer);
                } else if (kept.isPresent() && EtcdException.of(failure).kind() == Kind.BROKEN) {
                    // The connection was closed while it was idle, for example because etcd stopped.
                    send(Optional.empty());
                } else {
                    log.debug("{}: {}", label, failure);
                    reply.completeExceptionally(failure);
                }
            });
        }

        private void answered(EtcdConnection through, HttpReply answer) {
            log.debug("{}: answered", label);
            anyAnswer = true;
            if (connection.compareAndSet(through, null)) {
                if (purpose == Purpose.QUESTION) {
                    connections.keep(through);
                } else {
                    through.close();
                }
            }
            reply.complete(answer);
        }

        /** Closes the connection. The reply fails as timed out. */
        void abort(String why) {
            EtcdConnection through = connection.getAndSet(null);
            EtcdException failure = through == null || through.isConnected()
                    ? new EtcdException(Kind.TIMED_OUT, label + ": connected, but no answer " + why)
                    : new EtcdException(Kind.NO_CONNECTION, label + ": no connection " + why);
            reply.completeExceptionally(failure);
            if (through != null) {
                through.abort(failure);
            }
        }
    }
}
