package io.etcdaws.aws;

import static io.etcdaws.ScriptedServer.HANG;
import static io.etcdaws.ScriptedServer.RESET;
import static io.etcdaws.ScriptedServer.STALL;
import static io.etcdaws.ScriptedServer.text;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.ScriptedServer;
import io.etcdaws.ScriptedServer.Answer;
import io.etcdaws.ScriptedServer.Request;
import io.etcdaws.aws.AwsSettings.IpFamily;
import io.etcdaws.membership.Address;
import io.etcdaws.membership.InstanceId;
import io.etcdaws.membership.Node;
import io.etcdaws.membership.Notice;
import io.etcdaws.membership.Notice.Kind;
import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ImdsClientTest {
    private static final String TOKEN = "/latest/api/token";
    private static final String DOCUMENT = "/latest/dynamic/instance-identity/document";
    private static final String IPV6 = "/latest/meta-data/ipv6";
    private static final String TARGET_STATE = "/latest/meta-data/autoscaling/target-lifecycle-state";
    private static final String SPOT_ACTION = "/latest/meta-data/spot/instance-action";
    private static final String REBALANCE = "/latest/meta-data/events/recommendations/rebalance";
    private static final Answer REBALANCED = text("{\"noticeTime\": \"2026-10-27T08:22:00Z\"}");
    private static final String GOOD = """
            {"accountId": "1", "instanceId": "i-0598c7d356eba48d7", "privateIp": "10.1.2.3",
             "region": "eu-west-1", "availabilityZone": "eu-west-1b", "marketplaceProductCodes": null}
            """;
    private static final Node NODE =
            new Node(new InstanceId("i-0598c7d356eba48d7"), Address.parse("10.1.2.3"), "eu-west-1", "eu-west-1b");

    /** An IMDSv2 service that serves these paths. */
    private static Function<Request, Answer> v2(Map<String, Answer> paths) {
        return request -> {
            if (request.target().equals(TOKEN)) {
                boolean asked = request.method().equals("PUT")
                        && request.header("X-aws-ec2-metadata-token-ttl-seconds")
                                .isPresent();
                return asked ? text("se==cret\n") : text(400, "");
            }
            return request.header("X-aws-ec2-metadata-token").equals(Optional.of("se==cret"))
                    ? paths.getOrDefault(request.target(), text(404, "<html>not here</html>"))
                    : text(401, "");
        };
    }

    private static Node read(TestSettings settings, Function<Request, Answer> behaviour) {
        try (ScriptedServer imds = ScriptedServer.start(behaviour)) {
            return get(client(settings, imds).node());
        }
    }

    private static ImdsClient client(TestSettings settings, ScriptedServer imds) {
        return ImdsClient.create(
                WarmKit.KIT.system(), settings.metadataAt(imds.url()).settings());
    }

    private static <T> T get(CompletionStage<T> stage) {
        return stage.toCompletableFuture().join();
    }

    @ParameterizedTest
    @ValueSource(strings = {"http://127.0.0.1:99999", "http://[fe80::1%25eth0]"})
    void failsIfTheEndpointIsNotAUrl(String endpoint) {
        ImdsClient client = ImdsClient.create(
                WarmKit.KIT.system(),
                TestSettings.member().metadataAt(URI.create(endpoint)).settings());

        for (CompletionStage<?> stage : List.of(client.node(), client.notice())) {
            CompletionException wrapped = assertThrows(CompletionException.class, () -> get(stage));
            assertSays(assertInstanceOf(AwsFailure.class, wrapped.getCause()), endpoint);
        }
    }

    private static AwsFailure failure(TestSettings settings, Function<Request, Answer> behaviour) {
        CompletionException wrapped = assertThrows(CompletionException.class, () -> read(settings, behaviour));
        return assertInstanceOf(AwsFailure.class, wrapped.getCause());
    }

    private static void assertSays(AwsFailure failure, String... parts) {
        for (String part : parts) {
            assertTrue(failure.getMessage().contains(part), () -> part + " is missing in: " + failure.getMessage());
        }
    }

    @Test
    void readsTheIdentityWithAToken() {
        assertEquals(NODE, read(TestSettings.member(), v2(Map.of(DOCUMENT, text(GOOD)))));
    }

    @Test
    void acceptsAnEndpointThatEndsInASlash() {
        try (ScriptedServer imds = ScriptedServer.start(v2(Map.of(DOCUMENT, text(GOOD))))) {
            TestSettings settings = TestSettings.member().metadataAt(URI.create(imds.url() + "/"));
            assertEquals(
                    NODE,
                    get(ImdsClient.create(WarmKit.KIT.system(), settings.settings())
                            .node()));
        }
    }

    @Test
    void takesTheConfiguredRegionInPlaceOfTheInstancesOwn() {
        String noRegion = GOOD.replace("\"eu-west-1\"", "null");
        Node node = read(TestSettings.member().inRegion("us-east-1"), v2(Map.of(DOCUMENT, text(noRegion))));
        assertEquals("us-east-1", node.region());
    }

    @ParameterizedTest
    @ValueSource(ints = {403, 404, 405})
    void goesWithoutATokenOnlyIfThatIsAllowed(int status) {
        Function<Request, Answer> v1 = request -> request.target().equals(TOKEN)
                ? text(status, "")
                : request.header("X-aws-ec2-metadata-token").isPresent() ? text(400, "") : text(GOOD);
        assertEquals(NODE, read(TestSettings.member().allowingV1(), v1));
        AwsFailure failure = failure(TestSettings.member(), v1);
        assertSays(failure, TOKEN, "" + status);
        assertFalse(failure.retryable());
    }

    @Test
    void saysThatTheServiceIsSwitchedOff() {
        AwsFailure failure = failure(TestSettings.member(), request -> text(403, ""));
        assertSays(failure, "answered 403", "http://127.0.0.1:", TOKEN, "--http-endpoint enabled");
    }

    @Test
    void saysThatATokenIsRequired() {
        Function<Request, Answer> behaviour = request -> request.target().equals(TOKEN) ? text("x") : text(401, "");
        assertSays(failure(TestSettings.member(), behaviour), "answered 401", DOCUMENT, "IMDSv2");
    }

    @Test
    void saysThatTheDocumentIsMissing() {
        AwsFailure failure = failure(TestSettings.member(), v2(Map.of()));
        assertSays(failure, "answered 404", DOCUMENT, "AWS_EC2_METADATA_SERVICE_ENDPOINT");
        assertFalse(failure.retryable());
    }

    @Test
    void treatsServerErrorsAsRetryable() {
        Map<Answer, String> failures = Map.of(
                text(503, ""),
                "503",
                HANG,
                "within 600 ms",
                STALL,
                "within 600 ms",
                RESET,
                ": no answer from http://127.0.0.1:");
        failures.forEach((answer, words) -> {
            AwsFailure failure = failure(TestSettings.member(), request -> answer);
            assertSays(failure, words);
            assertTrue(failure.retryable());
        });
        assertSays(failure(TestSettings.member(), request -> HANG), TOKEN, "--http-put-response-hop-limit 2");
    }

    @Test
    void reportsARefusedConnection() {
        TestSettings settings = TestSettings.member().metadataAt(ScriptedServer.nowhere());
        CompletionException wrapped = assertThrows(
                CompletionException.class,
                () -> get(ImdsClient.create(WarmKit.KIT.system(), settings.settings())
                        .node()));
        AwsFailure failure = assertInstanceOf(AwsFailure.class, wrapped.getCause());
        assertSays(failure, "connection refused", "AWS_EC2_METADATA_SERVICE_ENDPOINT");
        assertTrue(failure.retryable());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"", "null", "<html>login</html>", "[]", "{\"instanceId\": \"i-05", "\"i-0598c7d356eba48d7\""})
    void refusesAnInvalidDocument(String body) {
        AwsFailure failure = failure(TestSettings.member(), v2(Map.of(DOCUMENT, text(body))));
        assertSays(failure, DOCUMENT, "'" + body + "'");
        assertFalse(failure.retryable());
    }

    @ParameterizedTest
    @ValueSource(strings = {"i-0598c7d356eba48d7", "10.1.2.3", "eu-west-1\"", "eu-west-1b"})
    void refusesADocumentWithAValueThatMakesNoSense(String value) {
        String odd =
                GOOD.replace(value, value.endsWith("\"") ? "no region\"" : value.equals("eu-west-1b") ? "" : "odd");
        assertSays(failure(TestSettings.member(), v2(Map.of(DOCUMENT, text(odd)))), DOCUMENT);
    }

    @ParameterizedTest
    @ValueSource(strings = {"instanceId", "region", "availabilityZone"})
    void refusesADocumentThatLacksAField(String field) {
        String lacking = GOOD.replace(field, "other");
        assertSays(failure(TestSettings.member(), v2(Map.of(DOCUMENT, text(lacking)))), field);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "null", "two words"})
    void refusesAnInvalidToken(String token) {
        assertSays(failure(TestSettings.member(), request -> text(token)), TOKEN, "'" + token + "'");
    }

    /** The metadata service of an instance with this identity document and an IPv6 address. */
    private static Function<Request, Answer> dualStack(String document) {
        return v2(Map.of(DOCUMENT, text(document), IPV6, text("2001:db8::7")));
    }

    @Test
    void readsTheIpv6AddressIfThereIsNoOtherOrItIsWanted() {
        Address ipv6 = Address.parse("2001:db8::7");
        String ipv6Only = GOOD.replace("\"10.1.2.3\"", "null");
        assertEquals(ipv6, read(TestSettings.member(), dualStack(ipv6Only)).address());
        assertEquals(
                ipv6,
                read(TestSettings.member().over(IpFamily.IPV6), dualStack(GOOD)).address());
    }

    @Test
    void refusesAnAddressOfTheOtherFamily() {
        TestSettings wantsIpv6 = TestSettings.member().over(IpFamily.IPV6);
        assertSays(failure(wantsIpv6, v2(Map.of(DOCUMENT, text(GOOD)))), "no IPv6 address");
        assertSays(failure(wantsIpv6, v2(Map.of(DOCUMENT, text(GOOD), IPV6, text("10.0.0.1")))), IPV6, "10.0.0.1");
        String ipv6Only = GOOD.replace("\"10.1.2.3\"", "\"\"");
        assertSays(failure(TestSettings.member().over(IpFamily.IPV4), dualStack(ipv6Only)), "privateIp");
    }

    private static Answer spotAction(String action) {
        return text("{\"action\": \"" + action + "\", \"time\": \"2026-10-27T08:24:00Z\"}");
    }

    private static Optional<Notice> notice(Map<String, Answer> paths) {
        try (ScriptedServer imds = ScriptedServer.start(v2(paths))) {
            return get(client(TestSettings.member(), imds).notice());
        }
    }

    private static AwsFailure noticeFailure(Map<String, Answer> paths) {
        CompletionException wrapped = assertThrows(CompletionException.class, () -> notice(paths));
        return assertInstanceOf(AwsFailure.class, wrapped.getCause());
    }

    @Test
    void findsNoNoticeOutsideAGroup() {
        assertEquals(Optional.empty(), notice(Map.of()));
    }

    @ParameterizedTest
    @ValueSource(strings = {"InService", "Standby", "Detached", "Warmed:Running", "Terminating:Wait"})
    void ignoresOtherTargetStates(String state) {
        assertEquals(Optional.empty(), notice(Map.of(TARGET_STATE, text(state))));
    }

    @ParameterizedTest
    @ValueSource(strings = {"Terminated", "Warmed:Terminated"})
    void noticesATerminationByTheGroup(String state) {
        assertEquals(
                Optional.of(new Notice(
                        Kind.TERMINATING,
                        "the auto scaling group is terminating this instance (target lifecycle state " + state + ")")),
                notice(Map.of(TARGET_STATE, text(state))));
    }

    @ParameterizedTest
    @CsvSource({"terminate, INTERRUPTED", "stop, AT_RISK", "hibernate, AT_RISK", "something-new, AT_RISK"})
    void noticesASpotInterruption(String action, Kind kind) {
        assertEquals(
                Optional.of(new Notice(kind, "EC2 will " + action + " this spot instance at 2026-10-27T08:24:00Z")),
                notice(Map.of(TARGET_STATE, text("InService"), SPOT_ACTION, spotAction(action))));
    }

    @Test
    void noticesARebalanceRecommendation() {
        assertEquals(
                Optional.of(new Notice(
                        Kind.AT_RISK, "EC2 recommends replacing this spot instance since 2026-10-27T08:22:00Z")),
                notice(Map.of(REBALANCE, REBALANCED)));
    }

    @Test
    void reportsTheStrongestNotice() {
        Map<String, Answer> all =
                Map.of(TARGET_STATE, text("Terminated"), SPOT_ACTION, spotAction("terminate"), REBALANCE, REBALANCED);
        assertEquals(Optional.of(Kind.TERMINATING), notice(all).map(Notice::kind));
        assertEquals(
                Optional.of(Kind.INTERRUPTED),
                notice(Map.of(SPOT_ACTION, spotAction("terminate"), REBALANCE, REBALANCED))
                        .map(Notice::kind));
    }

    @ParameterizedTest
    @ValueSource(strings = {TARGET_STATE, SPOT_ACTION, REBALANCE})
    void doesNotTakeAFailureForTheAbsenceOfANotice(String path) {
        AwsFailure failing = noticeFailure(Map.of(path, text(503, "")));
        assertSays(failing, path, "503");
        assertTrue(failing.retryable());
        assertSays(noticeFailure(Map.of(path, text("<html>login</html>"))), path, "<html>login</html>");
        assertSays(noticeFailure(Map.of(path, text(""))), path);
    }

    @Test
    void refusesASpotNoticeThatNamesNoAction() {
        assertSays(noticeFailure(Map.of(SPOT_ACTION, text("{}"))), SPOT_ACTION, "action");
    }

    /** A service that issues numbered tokens and accepts only the latest. */
    private static final class Renewing implements Function<Request, Answer> {
        private final AtomicInteger token = new AtomicInteger();

        @Override
        public Answer apply(Request request) {
            if (request.target().equals(TOKEN)) {
                return text("token-" + token.incrementAndGet());
            }
            boolean valid = request.header("X-aws-ec2-metadata-token").equals(Optional.of("token-" + token.get()));
            return valid ? text(request.target().equals(DOCUMENT) ? 200 : 404, GOOD) : text(401, "");
        }

        void expire() {
            token.incrementAndGet();
        }
    }

    private static List<String> paths(ScriptedServer imds) {
        return imds.requests().stream().map(Request::target).toList();
    }

    @Test
    void keepsItsTokenForAllReadings() {
        try (ScriptedServer imds = ScriptedServer.start(new Renewing())) {
            ImdsClient client = client(TestSettings.member(), imds);
            get(client.node());
            get(client.notice());
            get(client.notice());
            assertEquals(
                    List.of(
                            TOKEN,
                            DOCUMENT,
                            TARGET_STATE,
                            SPOT_ACTION,
                            REBALANCE,
                            TARGET_STATE,
                            SPOT_ACTION,
                            REBALANCE),
                    paths(imds));
            assertEquals(Optional.of("10800"), imds.requests().get(0).header("X-aws-ec2-metadata-token-ttl-seconds"));
        }
    }

    @Test
    void renewsItsTokenWhenThatIsRefused() {
        Renewing service = new Renewing();
        try (ScriptedServer imds = ScriptedServer.start(service)) {
            ImdsClient client = client(TestSettings.member(), imds);
            get(client.notice());
            service.expire();
            assertEquals(Optional.empty(), get(client.notice()));
            assertEquals(
                    List.of(TARGET_STATE, TOKEN, TARGET_STATE, SPOT_ACTION, REBALANCE),
                    paths(imds).subList(4, 9));
        }
    }

    @Test
    void asksForATokenOnceTheServiceRequiresOne() {
        Renewing later = new Renewing();
        AtomicBoolean v2 = new AtomicBoolean();
        Function<Request, Answer> behaviour = request -> v2.get() ? later.apply(request) : text(404, "");
        try (ScriptedServer imds = ScriptedServer.start(behaviour)) {
            ImdsClient client = client(TestSettings.member().allowingV1(), imds);
            assertEquals(Optional.empty(), get(client.notice()));
            assertEquals(Optional.empty(), get(client.notice()));
            assertEquals(1, paths(imds).stream().filter(TOKEN::equals).count());
            v2.set(true);
            assertEquals(NODE, get(client.node()));
        }
    }
}
