package io.etcdaws.aws;

import java.net.URI;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.event.LoggingAdapter;
import org.apache.pekko.http.javadsl.ConnectionContext;
import org.apache.pekko.http.javadsl.Http;
import org.apache.pekko.http.javadsl.HttpsConnectionContext;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.settings.ConnectionPoolSettings;
import org.apache.pekko.util.ByteString;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Sends requests over connection pools, with one timeout each and without retries. */
final class PooledHttp {
    /** Makes the clearer message of the request timeout come first. */
    private static final Duration IDLE_MARGIN = Duration.ofSeconds(1);

    private static final Logger TIMES = LoggerFactory.getLogger(PooledHttp.class);

    private final ActorSystem<?> system;
    private final Duration timeout;
    private final Http http;
    private final HttpsConnectionContext tls;
    private final ConnectionPoolSettings pool;
    private final LoggingAdapter log;

    record Response(HttpResponse head, ByteString body) {
        int status() {
            return head.status().intValue();
        }
    }

    PooledHttp(ActorSystem<?> system, Duration timeout) {
        this.system = system;
        this.timeout = timeout;
        this.http = Http.get(system);
        // Pekko finds pools by these settings, so they are created once.
        this.tls = ConnectionContext.httpsClient(PooledHttp::engine);
        this.pool = poolSettings(system, timeout);
        this.log = Adapter.toClassic(system).log();
    }

    private static ConnectionPoolSettings poolSettings(ActorSystem<?> system, Duration timeout) {
        ConnectionPoolSettings defaults = ConnectionPoolSettings.create(Adapter.toClassic(system));
        return defaults.withConnectionSettings(defaults.getConnectionSettings()
                        .withUserAgentHeader(Optional.empty())
                        .withConnectingTimeout(timeout)
                        // A silent server must not block the pool.
                        .withIdleTimeout(timeout.plus(IDLE_MARGIN)))
                // The callers retry.
                .withMaxRetries(0)
                .withBaseConnectionBackoff(Duration.ZERO)
                .withMaxConnectionBackoff(Duration.ZERO);
    }

    /** Created on demand, so that plain HTTP does not load the CA certificates. */
    private static SSLEngine engine(String host, int port) throws NoSuchAlgorithmException {
        SSLEngine engine = SSLContext.getDefault().createSSLEngine(host, port);
        engine.setUseClientMode(true);
        SSLParameters parameters = engine.getSSLParameters();
        parameters.setEndpointIdentificationAlgorithm("HTTPS");
        engine.setSSLParameters(parameters);
        return engine;
    }

    /** Reads the whole response, or fails with {@link Unreachable}. */
    CompletionStage<Response> send(HttpRequest request, long maxBytes) {
        URI uri = URI.create(request.getUri().toString());
        String origin = uri.getScheme() + "://" + uri.getRawAuthority();
        // Without an executor, Java 17 starts a thread for each request on small machines.
        return http.singleRequest(request, tls, pool, log)
                .thenComposeAsync(head -> readBody(head, maxBytes), system.executionContext())
                .toCompletableFuture()
                // The timeout must not skip the step above: an unread body would block its connection.
                .copy()
                .orTimeout(timeout.toMillis(), TimeUnit.MILLISECONDS)
                .handle((response, failure) -> {
                    TIMES.debug("{} {}: {}", request.method().name(), uri, failure == null ? "answered" : failure);
                    if (failure != null) {
                        throw new CompletionException(new Unreachable(origin, timeout, failure));
                    }
                    return response;
                });
    }

    private CompletionStage<Response> readBody(HttpResponse head, long maxBytes) {
        return head.entity()
                .toStrict(timeout.plus(IDLE_MARGIN).toMillis(), maxBytes, system)
                .thenApplyAsync(entity -> new Response(head, entity.getData()), system.executionContext());
    }
}
