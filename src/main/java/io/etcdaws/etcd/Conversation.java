package io.etcdaws.etcd;

import io.etcdaws.etcd.Credentials.Login;
import io.etcdaws.etcd.EtcdException.Kind;
import io.etcdaws.membership.PeerUrl;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.pekko.actor.Cancellable;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The requests of one probe or call, with a common timeout. Thread-safe. */
final class Conversation {
    enum Purpose {
        /** Changes nothing, so it may reuse a connection and be repeated. */
        QUESTION,
        /** Sent once, over a new connection. */
        CHANGE
    }

    private static final Logger log = LoggerFactory.getLogger(Conversation.class);

    private final ActorSystem<?> system;
    private final Connections connections;
    private final Purpose purpose;
    private final Cancellable timer;
    private final Set<Exchange> open = new LinkedHashSet<>();
    private Optional<String> ended = Optional.empty();

    Conversation(ActorSystem<?> system, Connections connections, Purpose purpose, Duration deadline) {
        this.system = system;
        this.connections = connections;
        this.purpose = purpose;
        this.timer = system.scheduler()
                .scheduleOnce(deadline, () -> end("within " + inWords(deadline)), system.executionContext());
    }

    /**
     * Sends a request. Any HTTP status counts as an answer.
     *
     * @return the reply, or an {@link EtcdException}
     */
    CompletionStage<HttpReply> send(String baseUrl, HttpRequest request) {
        // Members may advertise invalid URLs.
        if (baseUrl.startsWith("https:") && connections.credentials().tls().isEmpty()) {
            return CompletableFuture.failedFuture(new EtcdException(
                    Kind.TLS, "it advertises " + baseUrl + ", but etcd.client-scheme and etcd.peer-scheme are http"));
        }
        Exchange exchange;
        synchronized (this) {
            if (ended.isPresent()) {
                return CompletableFuture.failedFuture(new EtcdException(
                        Kind.TIMED_OUT,
                        request.method().name() + " " + baseUrl
                                + request.getUri().path() + ": not sent, no time left " + ended.get()));
            }
            try {
                PeerUrl.parse(baseUrl);
                exchange = new Exchange(baseUrl, request);
            } catch (RuntimeException e) {
                return CompletableFuture.failedFuture(new EtcdException(
                        Kind.INVALID, "'" + baseUrl + "' is not a valid URL (" + e.getMessage() + ")"));
            }
            open.add(exchange);
        }
        return exchange.reply.whenComplete((reply, failure) -> forget(exchange));
    }

    Optional<Login> login() {
        return connections.credentials().login();
    }

    Connections.Tokens tokens() {
        return connections.tokens();
    }

    /** Runs an action later, even after the timeout. */
    void after(Duration delay, Runnable action) {
        system.scheduler().scheduleOnce(delay, action, system.executionContext());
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
        private final String baseUrl;
        private final HttpRequest request;
        private final String label;
        private final CompletableFuture<HttpReply> reply = new CompletableFuture<>();

        /** Null once the reply has arrived, because others may then use the connection. */
        private final AtomicReference<@Nullable Connection> connection = new AtomicReference<>();

        Exchange(String baseUrl, HttpRequest request) {
            this.baseUrl = baseUrl;
            this.request = request;
            this.label =
                    request.method().name() + " " + baseUrl + request.getUri().path();
            send(purpose == Purpose.QUESTION ? connections.take(baseUrl) : connections.open(baseUrl));
        }

        private void send(Connection through) {
            boolean kept = through.isUsed();
            connection.set(through);
            if (reply.isDone()) {
                through.abort(new EtcdException(Kind.TIMED_OUT, label + ": timed out"));
                return;
            }
            through.ask(request, label).whenComplete((answer, failure) -> {
                if (failure == null) {
                    answered(through, answer);
                } else if (kept && EtcdException.of(failure).kind() == Kind.BROKEN) {
                    // The connection was closed while it was idle, for example because etcd stopped.
                    send(connections.open(baseUrl));
                } else {
                    log.debug("{}: {}", label, failure);
                    reply.completeExceptionally(failure);
                }
            });
        }

        private void answered(Connection through, HttpReply answer) {
            log.debug("{}: answered", label);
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
            Connection through = connection.getAndSet(null);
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
