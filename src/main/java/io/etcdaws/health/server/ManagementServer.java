package io.etcdaws.health.server;

import static io.etcdaws.health.page.PageResponses.json;
import static io.etcdaws.health.page.PageResponses.text;
import static java.util.concurrent.CompletableFuture.completedFuture;

import io.etcdaws.health.page.PageResponses;
import io.etcdaws.health.page.PageView;
import io.etcdaws.platform.Json;
import io.etcdaws.platform.os.Stopwatch;
import io.etcdaws.platform.os.Threads;
import java.net.InetSocketAddress;
import java.nio.channels.UnresolvedAddressException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.NotUsed;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.event.NoLogging;
import org.apache.pekko.http.javadsl.Http;
import org.apache.pekko.http.javadsl.ServerBinding;
import org.apache.pekko.http.javadsl.model.ContentType;
import org.apache.pekko.http.javadsl.model.ContentTypes;
import org.apache.pekko.http.javadsl.model.Host;
import org.apache.pekko.http.javadsl.model.HttpMethods;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.StatusCodes;
import org.apache.pekko.http.javadsl.model.headers.Connection;
import org.apache.pekko.http.javadsl.model.headers.RawHeader;
import org.apache.pekko.http.javadsl.settings.ServerSettings;
import org.apache.pekko.stream.StreamIdleTimeoutException;
import org.apache.pekko.stream.javadsl.Flow;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import scala.concurrent.duration.FiniteDuration;

/**
 * Serves {@code /}, {@code /status}, {@code /metrics}, {@code /health/live} and {@code /health/ready}. Read-only and
 * without authentication, so it listens on a loopback address by default. A second server can offer only the metrics to other machines.
 */
public final class ManagementServer {
    private static final Logger log = LoggerFactory.getLogger(ManagementServer.class);

    private static final ContentType METRICS = ContentTypes.parse("text/plain; version=0.0.4; charset=utf-8");

    private static final String VIEW = "/view.json";
    private static final String NOT_FOUND = "not found; try /, /status, /metrics, /health/live or /health/ready";

    /** Protects the memory of a machine that also runs etcd. */
    private static final int MOST_CONNECTIONS = 64;

    /** Each request must arrive within this time: slow clients cannot use up all connections. */
    private static final Duration TIME_FOR_REQUEST = Duration.ofSeconds(5);

    /** A page asks every second, and each new connection costs more than the answer. So its connection is kept for so long. */
    private static final Duration KEPT_FOR_PAGE = Duration.ofSeconds(30);

    private static final FiniteDuration REQUEST_TIMEOUT = FiniteDuration.apply(20, TimeUnit.SECONDS);

    private static final int MOST_BODY_BYTES = 4096;

    private static final Duration TIME_TO_STOP = Duration.ofSeconds(1);

    /** What the server shows. */
    public record Pages(
            LivenessCheck liveness, ReadinessCheck readiness, PrometheusMetrics metrics, NodeStatusTracker status) {}

    /** Which of the pages a server offers. */
    public enum Scope {
        EVERYTHING("management endpoint", "management.address"),
        ONLY_METRICS("metrics endpoint", "management.metrics-address");

        private final String title;
        private final String key;

        Scope(String title, String key) {
            this.title = title;
            this.key = key;
        }
    }

    private final ActorSystem<?> system;
    private final Scope scope;
    private final Pages pages;
    private final CompletableFuture<ServerBinding> binding = new CompletableFuture<>();

    private ManagementServer(ActorSystem<?> system, Scope scope, Pages pages) {
        this.system = system;
        this.scope = scope;
        this.pages = pages;
    }

    /**
     * Starts the server.
     *
     * @return fails with an {@link IllegalStateException} for the operator if it cannot listen
     */
    public static CompletionStage<ManagementServer> start(
            ActorSystem<?> system, InetSocketAddress address, Scope scope, Pages pages) {
        ManagementServer server = new ManagementServer(system, scope, pages);
        return Http.get(system)
                .newServerAt(address.getHostString(), address.getPort())
                .withSettings(settings(system))
                // Pekko logs each malformed request, so anybody who reaches the port could fill the log.
                .logTo(NoLogging.getInstance())
                .bindFlow(Flow.fromMaterializer((_, _) -> server.connection()))
                .handle((bound, failure) -> {
                    if (failure != null) {
                        throw new IllegalStateException(server.cannotListen(address, failure), failure);
                    }
                    server.binding.complete(bound);
                    log.info("{} at http://{}", scope.title, formatAddress(server.address()));
                    return server;
                });
    }

    private Flow<HttpRequest, HttpResponse, NotUsed> connection() {
        Stopwatch age = Threads.stopwatch();
        return Flow.of(HttpRequest.class)
                .idleTimeout(TIME_FOR_REQUEST)
                .onErrorComplete(StreamIdleTimeoutException.class)
                .mapAsync(1, request -> {
                    boolean mayBeKept = request.getUri().path().equals(VIEW) && !age.hasReached(KEPT_FOR_PAGE);
                    return handle(request)
                            .thenApply(answer -> mayBeKept && answer.status().equals(StatusCodes.OK)
                                    ? answer
                                    : answer.addHeader(Connection.create("close")));
                });
    }

    private static ServerSettings settings(ActorSystem<?> system) {
        ServerSettings settings = ServerSettings.create(Adapter.toClassic(system));
        return settings.withServerHeader(Optional.empty())
                .withMaxConnections(MOST_CONNECTIONS)
                .withTimeouts(settings.getTimeouts()
                        .withRequestTimeout(REQUEST_TIMEOUT)
                        .withIdleTimeout(REQUEST_TIMEOUT))
                .withParserSettings(settings.getParserSettings().withMaxContentLength(MOST_BODY_BYTES));
    }

    private String cannotListen(InetSocketAddress address, Throwable failure) {
        Throwable cause = failure;
        while (cause.getCause() != null) {
            cause = cause.getCause();
        }
        String why = cause instanceof UnresolvedAddressException ? "the host name is unknown" : cause.getMessage();
        String unshared = scope == Scope.ONLY_METRICS ? ". Its port must differ from that of management.address" : "";
        return "cannot open the " + scope.title + " on " + formatAddress(address) + ": " + why + ". Set " + scope.key
                + " to a free host:port of this machine, or to off" + unshared;
    }

    public static String formatAddress(InetSocketAddress address) {
        String host = address.getHostString();
        return (host.indexOf(':') < 0 ? host : "[" + host + "]") + ":" + address.getPort();
    }

    public InetSocketAddress address() {
        return binding.join().localAddress();
    }

    public CompletionStage<Void> stop() {
        return binding.thenCompose(bound -> bound.terminate(TIME_TO_STOP)).thenAccept(_ -> {});
    }

    private CompletionStage<HttpResponse> handle(HttpRequest request) {
        request.discardEntityBytes(system);
        if (!isMeantForThisServer(request)) {
            return completedFuture(text(421, "use localhost or an IP address as the host name"));
        }
        if (!request.method().equals(HttpMethods.GET) && !request.method().equals(HttpMethods.HEAD)) {
            return completedFuture(
                    text(405, "read only: GET or HEAD").addHeader(RawHeader.create("Allow", "GET, HEAD")));
        }
        return completedFuture(request).thenCompose(this::route).exceptionally(failure -> {
            log.error("unexpected error while answering a request", failure);
            return text(500, "unexpected error; see the log of etcd-aws");
        });
    }

    private CompletionStage<HttpResponse> route(HttpRequest request) {
        String path = request.getUri().path();
        if (scope == Scope.ONLY_METRICS && !path.equals("/metrics")) {
            return completedFuture(text(404, "not found; this port serves only /metrics"));
        }
        return switch (path) {
            case VIEW -> completedFuture(json(200, pages.status().viewJson(PageView.after(request))));
            case "/status" -> completedFuture(json(200, pages.status().toJson()));
            case "/metrics" -> pages.readiness().problems().thenApply(problems -> metrics(problems.isEmpty()));
            case "/health/live" -> completedFuture(health(pages.liveness().problems()));
            case "/health/ready" -> pages.readiness().problems().thenApply(ManagementServer::health);
            default -> completedFuture(PageResponses.file(path.substring(1)).orElseGet(() -> text(404, NOT_FOUND)));
        };
    }

    /** On loopback, a host name other than localhost comes from a website that tries to read this page through the browser. */
    private boolean isMeantForThisServer(HttpRequest request) {
        Host host = request.getUri().getHost();
        return !address().getAddress().isLoopbackAddress()
                || !host.isNamedHost()
                || host.address().equalsIgnoreCase("localhost");
    }

    private HttpResponse metrics(boolean ready) {
        boolean leads = pages.readiness().leads();
        pages.metrics().leavesInOrder(pages.readiness().leavesInOrder());
        return PageResponses.of(200, METRICS, pages.metrics().text(ready, leads));
    }

    private static HttpResponse health(List<String> problems) {
        record Health(boolean ok, List<String> problems) {}
        return json(problems.isEmpty() ? 200 : 503, Json.line(new Health(problems.isEmpty(), problems)) + "\n");
    }
}
