package io.etcdaws.platform.http;

import io.etcdaws.model.etcd.HostAddress;
import io.etcdaws.platform.http.TcpConnector.Route;
import io.etcdaws.platform.os.Stopwatch;
import io.etcdaws.platform.os.Threads;
import java.net.URI;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.event.LoggingAdapter;
import org.apache.pekko.http.javadsl.ConnectionContext;
import org.apache.pekko.http.javadsl.Http;
import org.apache.pekko.http.javadsl.HttpsConnectionContext;
import org.apache.pekko.http.javadsl.model.HttpEntities;
import org.apache.pekko.http.javadsl.model.HttpEntity;
import org.apache.pekko.http.javadsl.model.HttpMethods;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.Uri;
import org.apache.pekko.http.javadsl.model.headers.ProxyAuthorization;
import org.apache.pekko.http.javadsl.model.headers.RawRequestURI;
import org.apache.pekko.http.javadsl.settings.ConnectionPoolSettings;
import org.apache.pekko.util.ByteString;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Sends requests over connection pools, with one timeout each and without retries. */
public final class PooledHttp {
    /** Makes the clearer message of the request timeout come first. */
    private static final Duration IDLE_MARGIN = Duration.ofSeconds(1);

    /** Pekko requires a limit for reading a whole body. */
    private static final Duration LONGEST_TRANSFER = Duration.ofHours(1);

    private static final Logger TIMES = LoggerFactory.getLogger(PooledHttp.class);

    private static final int PROXY_WANTS_LOGIN = 407;

    private final ActorSystem<?> system;
    private final Duration timeout;
    private final NetworkRoute network;
    private final OptionalInt connections;
    private final Optional<SlowAnswerCounter> transfers;
    private final Http http;
    private final HttpsConnectionContext tls;
    private final LoggingAdapter log;

    /** Pekko finds pools by their settings, so these are kept. */
    private final Map<Route, ConnectionPoolSettings> pools = new ConcurrentHashMap<>();

    public record Response(HttpResponse head, ByteString body) {
        public int status() {
            return head.status().intValue();
        }
    }

    public PooledHttp(ActorSystem<?> system, Duration timeout, NetworkRoute network) {
        this(system, timeout, network, OptionalInt.empty(), Optional.empty());
    }

    /**
     * The same for transfers of files.
     *
     * @param connections to each server, in place of what the configuration allows. They are opened as they are needed
     * @param transfers if present, the timeout begins again with each piece of an answer
     */
    public PooledHttp(
            ActorSystem<?> system,
            Duration timeout,
            NetworkRoute network,
            OptionalInt connections,
            Optional<SlowAnswerCounter> transfers) {
        this.transfers = transfers;
        this.connections = connections;
        this.system = system;
        this.timeout = timeout;
        this.network = network;
        this.http = Http.get(system);
        this.tls = ConnectionContext.httpsClient(new ClientTls(network.authorities())::engine);
        this.log = Adapter.toClassic(system).log();
    }

    private ConnectionPoolSettings poolSettings(Route route) {
        ConnectionPoolSettings defaults = ConnectionPoolSettings.create(Adapter.toClassic(system));
        return defaults.withConnectionSettings(defaults.getConnectionSettings()
                        .withTransport(new TcpConnector(new AddressChooser(system, timeout), route))
                        .withUserAgentHeader(Optional.empty())
                        .withConnectingTimeout(timeout)
                        // A silent server must not block the pool.
                        .withIdleTimeout(timeout.plus(IDLE_MARGIN)))
                .withMaxConnections(connections.orElse(defaults.getMaxConnections()))
                .withMaxOpenRequests(Math.max(defaults.getMaxOpenRequests(), 2 * connections.orElse(0)))
                // The callers retry.
                .withMaxRetries(0)
                .withBaseConnectionBackoff(Duration.ZERO)
                .withMaxConnectionBackoff(Duration.ZERO);
    }

    /**
     * Reads the whole response, or fails with {@link UnreachableServerException}. Each body counts as a document for a parser, except a
     * range of a file.
     */
    public CompletionStage<Response> send(HttpRequest request, int maxBytes) {
        URI uri = URI.create(request.getUri().toString());
        String origin = uri.getScheme() + "://" + uri.getRawAuthority();
        Route route = routeTo(request.getUri());
        HttpRequest sent = route.proxyReadsRequests() ? addressedToProxy(request, origin, route) : request;
        // The answer to HEAD has no body, and its length is that of the whole object.
        long limit = request.method().equals(HttpMethods.HEAD) ? Long.MAX_VALUE : maxBytes;
        Stopwatch stopwatch = Threads.stopwatch();
        CompletionStage<HttpResponse> head =
                http.singleRequest(sent, tls, pools.computeIfAbsent(route, this::poolSettings), log);
        CompletionStage<Response> whole = head.thenComposeAsync(
                        it -> readBody(it, limit, stopwatch), system.executionContext())
                .thenApply(response -> route.proxyReadsRequests() ? notFromProxy(response) : response)
                .thenApply(response -> withinLimits(request, response));
        CompletionStage<?> timed = transfers.isPresent() ? head : whole;
        return timed.toCompletableFuture()
                // The timeout must not skip the steps above: an unread body would block its connection.
                .copy()
                .orTimeout(timeout.toMillis(), TimeUnit.MILLISECONDS)
                .thenCompose(_ -> whole)
                .handle((response, failure) -> {
                    TIMES.debug("{} {}: {}", request.method().name(), uri, failure == null ? "answered" : failure);
                    if (failure != null) {
                        throw new CompletionException(
                                UnreachableServerException.of(origin, route.proxy(), timeout, maxBytes, failure));
                    }
                    return response;
                });
    }

    private static Response withinLimits(HttpRequest request, Response response) {
        if (request.getHeader("Range").isEmpty() || !response.head().status().isSuccess()) {
            AnswerLimits.requireFewNodes(response.body());
        }
        return response;
    }

    /** Sends later requests over new connections. The old pools finish their requests, and end when they are idle. */
    public void renewConnections() {
        pools.clear();
    }

    private Route routeTo(Uri uri) {
        boolean https = uri.getScheme().equals("https");
        int port = uri.getPort() > 0 ? uri.getPort() : https ? 443 : 80;
        return new Route(network.proxyFor(https, HostAddress.parse(uri.getHost().address()), port), https);
    }

    /** A proxy needs the whole URL in the request line. */
    private static HttpRequest addressedToProxy(HttpRequest request, String origin, Route route) {
        String target = request.getHeader(RawRequestURI.class)
                .map(RawRequestURI::uri)
                .orElseGet(() -> request.getUri().toRelative().toString());
        HttpRequest whole = request.removeHeader("Raw-Request-URI").addHeader(RawRequestURI.create(origin + target));
        return route.proxyLogin()
                .map(ProxyAuthorization::create)
                .map(whole::addHeader)
                .orElse(whole);
    }

    /** Proxies explain their own errors with a web page, and AWS does not. */
    private static Response notFromProxy(Response response) {
        boolean page =
                response.head().entity().getContentType().mediaType().subType().equals("html");
        if (response.status() == PROXY_WANTS_LOGIN
                || (page && response.head().status().isFailure())) {
            throw new CompletionException(
                    new ProxyAnswerException(response.head().status()));
        }
        return response;
    }

    private CompletionStage<Response> readBody(HttpResponse head, long maxBytes, Stopwatch stopwatch) {
        HttpEntity limited = AnswerLimits.inFewPieces(head.entity().withSizeLimit(maxBytes));
        CompletionStage<HttpEntity.Strict> body = transfers.isEmpty() || limited instanceof HttpEntity.Strict
                ? limited.toStrict(timeout.plus(IDLE_MARGIN).toMillis(), maxBytes, system)
                : watched(limited, stopwatch).toStrict(LONGEST_TRANSFER.toMillis(), maxBytes, system);
        return body.thenApplyAsync(entity -> new Response(head, entity.getData()), system.executionContext());
    }

    /** The same body, which fails if it stalls. */
    private HttpEntity watched(HttpEntity body, Stopwatch stopwatch) {
        return HttpEntities.createCloseDelimited(
                body.getContentType(), body.getDataBytes().idleTimeout(timeout).map(piece -> {
                    transfers.orElseThrow().arrived(piece.size(), stopwatch.elapsed());
                    return piece;
                }));
    }
}
