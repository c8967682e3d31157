package io.etcdaws.health.server;

import static io.etcdaws.health.server.SampleRounds.converged;
import static io.etcdaws.health.server.SampleRounds.healthy;
import static io.etcdaws.health.server.SampleRounds.serving;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.etcdaws.HandClock;
import io.etcdaws.RawHttp;
import io.etcdaws.RawHttp.Response;
import io.etcdaws.health.server.ManagementServer.Pages;
import io.etcdaws.health.server.ManagementServer.Scope;
import io.etcdaws.model.DecisionPolicy.Role;
import io.etcdaws.model.PeerState;
import io.etcdaws.model.time.MonotonicTime;
import io.etcdaws.platform.jobs.OpenConditions;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionException;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("thorough")
class ManagementServerTest {
    private static final ActorTestKit KIT = ActorTestKit.create();
    private static final InetSocketAddress ANY_PORT = InetSocketAddress.createUnresolved("127.0.0.1", 0);

    private final HandClock clock = new HandClock();
    private final LivenessCheck liveness = new LivenessCheck(HandClock.reading(this::now), Duration.ofMinutes(5));
    private volatile PeerState etcd = serving(1);
    private final ReadinessCheck readiness =
            ReadinessCheck.ofMember(clock, Duration.ofMinutes(2), _ -> completedFuture(etcd));
    private final PrometheusMetrics metrics =
            new PrometheusMetrics(HandClock.reading(this::now), "1.2.3", new OpenConditions());
    private final NodeStatusTracker status = new NodeStatusTracker(clock, "1.2.3", Role.MEMBER, new OpenConditions());
    private final ManagementServer server = start(ANY_PORT, Scope.EVERYTHING);
    private final RawHttp http = new RawHttp(server.address());
    private volatile boolean broken;

    @AfterEach
    void stop() {
        server.stop().toCompletableFuture().join();
    }

    @AfterAll
    static void shutDown() {
        KIT.shutdownTestKit();
    }

    @Test
    void servesAllPathsWithoutCachingOrRedirects() {
        readiness.ended(converged(healthy()));
        for (String path : List.of(
                "/", "/page.js", "/page.css", "/view.json", "/status", "/metrics", "/health/live", "/health/ready")) {
            Response answer = http.get(path);
            assertEquals(200, answer.status(), path);
            assertEquals("no-store", answer.header("cache-control"), path);
            assertEquals("nosniff", answer.header("x-content-type-options"), path);
            assertEquals("", answer.header("server"), path);
        }
        assertEquals(
                "text/plain; version=0.0.4; charset=UTF-8", http.get("/metrics").header("content-type"));
        assertEquals("application/json", http.get("/status").header("content-type"));
        assertEquals("text/html; charset=UTF-8", http.get("/").header("content-type"));
    }

    @Test
    void metricsAndStatusCanBeRead() {
        readiness.ended(converged(healthy()));
        List<String> samples = http.get("/metrics").body().lines().toList();
        assertTrue(samples.containsAll(List.of("etcd_aws_ready 1.0", "etcd_aws_leader 1.0")), samples::toString);
        assertEquals("1.2.3", json("/status").get("version").getAsString());
    }

    @Test
    void saysWhyItIsNotReady() {
        readiness.ended(converged(healthy()));
        etcd = new PeerState.NotServing();
        Response answer = http.get("/health/ready");
        assertEquals(503, answer.status());
        assertTrue(answer.body().contains("does not run etcd"), answer.body());
        assertEquals(200, http.get("/health/live").status());
    }

    @Test
    void isNotLiveOnceTheRoundsHaveStopped() {
        clock.forward(Duration.ofMinutes(6));
        Response answer = http.get("/health/live");
        assertEquals(503, answer.status());
        assertFalse(json("/health/live").get("ok").getAsBoolean());
    }

    @Test
    void thePageMayOnlyLoadItsOwnFiles() {
        Response page = http.get("/");
        String policy = page.header("content-security-policy");
        assertTrue(
                policy.startsWith("default-src 'none'; script-src 'self'; style-src 'self'; connect-src 'self'"),
                policy);
        assertEquals("DENY", page.header("x-frame-options"));
        assertFalse(page.body().contains("http"), page.body());
    }

    @Test
    void theViewOnlyHasTheEventsThatThePageAsksFor() {
        status.ended(converged(healthy()));
        JsonArray all = json("/view.json").getAsJsonArray("events");
        String last = all.get(all.size() - 1).getAsJsonObject().get("id").getAsString();
        assertEquals(
                0, json("/view.json?after=" + last).getAsJsonArray("events").size());
        assertEquals(all, json("/view.json?after=%3Cb%3E").getAsJsonArray("events"));
    }

    @Test
    void answersHeadAndNothingThatWouldChangeAnything() {
        Response head = http.send("HEAD", "/status", "");
        assertEquals(200, head.status());
        assertEquals("", head.body());
        for (String method : List.of("POST", "PUT", "DELETE", "OPTIONS", "PATCH")) {
            Response answer = http.send(method, "/health/ready", "");
            assertEquals(405, answer.status(), method);
            assertEquals("GET, HEAD", answer.header("allow"), method);
        }
    }

    @Test
    void knowsNoOtherPaths() {
        for (String path :
                List.of("/favicon.ico", "/health", "/health/ready/", "//", "/status%2f", "/nothing?x=%3Cb%3E")) {
            Response answer = http.get(path);
            assertEquals(404, answer.status(), path);
            assertFalse(answer.body().contains("<b>"), path);
        }
        assertEquals(200, http.get("/health/live?from=kubelet").status());
    }

    @Test
    void refusesHostNamesOfWebsites() {
        assertEquals(421, http.get("/status", "Host: website.example").status());
        assertEquals(200, http.get("/status", "Host: localhost:2378").status());
    }

    @Test
    void keepsTheConnectionOfAPageOnly() {
        String end = " HTTP/1.1\r\nHost: localhost\r\n\r\n";
        String answers = http.exchange("GET /view.json" + end + "GET /status" + end);
        assertEquals(3, answers.split("HTTP/1.1 200 OK", -1).length, answers);
        assertEquals(2, answers.split("Connection: close", -1).length, answers);
    }

    @Test
    void closesAConnectionThatSendsItsRequestTooSlowly() {
        assertEquals("", http.exchange("GET /status HTTP/1.1\r\n"));
    }

    @Test
    void survivesAFailingHandler() {
        broken = true;
        for (String path : List.of("/health/live", "/metrics")) {
            Response answer = http.get(path);
            assertEquals(500, answer.status());
            assertFalse(answer.body().contains("secret"), answer.body());
        }
        assertEquals(200, http.get("/status").status());
    }

    @Test
    void namesTheKeyIfItCannotListen() {
        InetSocketAddress taken = server.address();
        String message = String.valueOf(assertThrows(CompletionException.class, () -> start(taken, Scope.EVERYTHING)));
        assertTrue(message.contains("endpoint on 127.0.0.1:" + taken.getPort()), message);
        assertTrue(message.contains("Address already in use"), message);
        assertTrue(message.contains("management.address"), message);
    }

    @Test
    void theMetricsEndpointServesNothingElse() {
        ManagementServer second = start(ANY_PORT, Scope.ONLY_METRICS);
        try {
            RawHttp monitoring = new RawHttp(second.address());
            assertEquals(http.get("/metrics").body(), monitoring.get("/metrics").body());
            for (String path : List.of(
                    "/",
                    "/page.js",
                    "/page.css",
                    "/view.json",
                    "/status",
                    "/health/live",
                    "/health/ready",
                    "/metrics/../status")) {
                Response answer = monitoring.get(path);
                assertEquals(404, answer.status(), path);
                assertEquals(
                        "not found; this port serves only /metrics",
                        answer.body().strip(),
                        path);
            }
            for (String method : List.of("POST", "PUT", "DELETE", "PATCH")) {
                assertEquals(405, monitoring.send(method, "/metrics", "").status(), method);
            }
        } finally {
            second.stop().toCompletableFuture().join();
        }
    }

    @Test
    void theMetricsEndpointNamesItsOwnKeyIfItCannotListen() {
        String message = String.valueOf(
                assertThrows(CompletionException.class, () -> start(server.address(), Scope.ONLY_METRICS)));
        assertTrue(message.contains("Set management.metrics-address to a free"), message);
        assertTrue(message.contains("must differ from that of management.address"), message);
    }

    @Test
    void saysThatAHostNameIsUnknown() {
        // Java refuses this name without asking a name server.
        InetSocketAddress unknown = InetSocketAddress.createUnresolved("[no-host]", 0);
        String message =
                String.valueOf(assertThrows(CompletionException.class, () -> start(unknown, Scope.ONLY_METRICS)));
        assertTrue(message.contains(": the host name is unknown. Set"), message);
    }

    private ManagementServer start(InetSocketAddress address, Scope scope) {
        return ManagementServer.start(KIT.system(), address, scope, new Pages(liveness, readiness, metrics, status))
                .toCompletableFuture()
                .join();
    }

    private MonotonicTime now() {
        if (broken) {
            throw new IllegalStateException("secret");
        }
        return clock.now();
    }

    private JsonObject json(String path) {
        return JsonParser.parseString(http.get(path).body()).getAsJsonObject();
    }
}
