package io.etcdaws.platform.aws;

import static io.etcdaws.ScriptedServer.HANG;
import static io.etcdaws.ScriptedServer.RESET;
import static io.etcdaws.ScriptedServer.STALL;
import static io.etcdaws.ScriptedServer.text;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.ScriptedServer;
import io.etcdaws.ScriptedServer.Answer;
import io.etcdaws.ScriptedServer.Request;
import io.etcdaws.model.aws.InstanceId;
import io.etcdaws.model.aws.LocalNode;
import io.etcdaws.model.aws.TerminationNotice;
import io.etcdaws.model.aws.TerminationNotice.Kind;
import io.etcdaws.model.etcd.HostAddress;
import io.etcdaws.platform.aws.AwsSettings.IpFamily;
import java.io.IOException;
import java.net.URI;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("thorough")
class ImdsClientTest extends HttpFixture {
    private static final String TOKEN = "/latest/api/token";
    private static final String DOCUMENT = "/latest/dynamic/instance-identity/document";
    private static final String IPV6 = "/latest/meta-data/ipv6";
    private static final String TARGET_STATE = "/latest/meta-data/autoscaling/target-lifecycle-state";
    private static final String SPOT_ACTION = "/latest/meta-data/spot/instance-action";
    private static final String REBALANCE = "/latest/meta-data/events/recommendations/rebalance";
    private static final String GOOD = """
            {"accountId": "1", "instanceId": "i-0598c7d356eba48d7", "privateIp": "10.1.2.3",
             "region": "eu-west-1", "availabilityZone": "eu-west-1b", "marketplaceProductCodes": null,
             "pendingTime": "soon", "billingProducts": [[], {}], "newNumber": 1e999}
            """;
    private static final LocalNode NODE = new LocalNode(
            new InstanceId("i-0598c7d356eba48d7"), HostAddress.parse("10.1.2.3"), "eu-west-1", "eu-west-1b");

    private final AtomicInteger token = new AtomicInteger();

    /** Issues numbered tokens, and accepts only the latest. */
    @BeforeEach
    void serveImdsV2() {
        settings.set("metadata.endpoint", server.url());
        server.on("PUT " + TOKEN, _ -> text("se==cret" + token.incrementAndGet() + "\n"));
        serve(DOCUMENT, text(GOOD));
        List.of(IPV6, TARGET_STATE, SPOT_ACTION, REBALANCE).forEach(path -> serve(path, text(404, "<html>no</html>")));
    }

    private void serve(String path, Answer answer) {
        server.on("GET " + path, request -> {
            boolean valid = request.header("X-aws-ec2-metadata-token").equals(Optional.of("se==cret" + token.get()));
            return valid ? answer : text(401, "");
        });
    }

    private ImdsClient client() {
        return ImdsClient.create(KIT.system(), settings.build());
    }

    private Optional<TerminationNotice> notice() {
        return get(client().notice());
    }

    private AwsCallException assertNodeFails(String... words) {
        return assertFails(client().node(), AwsCallException.class, words);
    }

    private AwsCallException assertNoticeFails(String... words) {
        return assertFails(client().notice(), AwsCallException.class, words);
    }

    private List<String> pathsFrom(int request) {
        return server.requests().stream().skip(request).map(Request::target).toList();
    }

    @ParameterizedTest
    @ValueSource(strings = {"http://127.0.0.1:99999", "http://[fe80::1%25eth0]"})
    void failsIfTheEndpointIsNotAUrl(URI endpoint) {
        settings.set("metadata.endpoint", endpoint);
        assertNodeFails(endpoint.toString());
        assertNoticeFails(endpoint.toString());
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "/"})
    void readsTheIdentityWithAToken(String endOfEndpoint) {
        settings.set("metadata.endpoint", URI.create(server.url() + endOfEndpoint));
        assertEquals(NODE, get(client().node()));
    }

    @Test
    void takesTheConfiguredRegionInPlaceOfTheInstancesOwn() {
        settings.set("region", Optional.of("us-east-1"));
        serve(DOCUMENT, text(GOOD.replace("\"eu-west-1\"", "null")));
        assertEquals("us-east-1", get(client().node()).region());
    }

    @ParameterizedTest
    @CsvSource({"403, --http-endpoint enabled", "404, allow IMDSv1", "405, allow IMDSv1"})
    void goesWithoutATokenOnlyIfThatIsAllowedAndUntilOneIsRequired(int status, String advice) {
        server.on("PUT " + TOKEN, text(status, "")).on("GET " + DOCUMENT, text(GOOD));
        assertFalse(assertNodeFails("answered " + status, server.url() + TOKEN, advice)
                .retryable());

        settings.set("metadata.v1Allowed", true);
        ImdsClient client = client();
        assertEquals(NODE, get(client.node()));
        assertEquals(NODE, get(client.node()));
        assertEquals(List.of(TOKEN, DOCUMENT, DOCUMENT), pathsFrom(1));
        server.requests().forEach(it -> assertEquals(Optional.empty(), it.header("X-aws-ec2-metadata-token")));

        serveImdsV2();
        assertEquals(NODE, get(client.node()));
    }

    @ParameterizedTest
    @CsvSource({"401, IMDSv2", "404, AWS_EC2_METADATA_SERVICE_ENDPOINT"})
    void saysWhyTheDocumentIsRefused(int status, String advice) {
        serve(DOCUMENT, text(status, ""));
        assertFalse(assertNodeFails("answered " + status, DOCUMENT, advice).retryable());
    }

    @Test
    void treatsServerAndNetworkErrorsAsRetryable() {
        server.on("PUT " + TOKEN, text(503, ""));
        assertTrue(assertNodeFails("503").retryable());
        server.on("PUT " + TOKEN, RESET);
        assertTrue(assertNodeFails(": no answer from " + server.url()).retryable());
        settings.set("metadata.endpoint", ScriptedServer.nowhere());
        assertTrue(assertNodeFails("connection refused", "AWS_EC2_METADATA_SERVICE_ENDPOINT")
                .retryable());
    }

    @ParameterizedTest
    @CsvSource({"ssm-user, true", "root, false", "etcd, false"})
    void aUserThatTheGuardKeepsOutIsToldOfSudoBeforeTheHopLimit(String user, boolean isKeptOut) {
        settings.set("metadata.endpoint", ScriptedServer.nowhere());
        String own = System.setProperty("user.name", user);
        try {
            String message = String.valueOf(assertNodeFails("hop-limit").getMessage());

            assertEquals(isKeptOut, message.matches(".*sudo.* ssm-user .*METADATA_USERS.*hop-limit.*"), message);
            assertEquals(isKeptOut, message.contains("sudo"), message);
        } finally {
            System.setProperty("user.name", own);
        }
    }

    @Test
    void suggestsASecondHopAfterATimeout() {
        settings.set("metadata.timeout", SHORT);
        for (Answer answer : List.of(HANG, STALL)) {
            server.on("PUT " + TOKEN, answer);
            assertTrue(assertNodeFails("within 300 ms", TOKEN, "--http-put-response-hop-limit 2")
                    .retryable());
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"", "null", "<html>login</html>", "[]", "{\"instanceId\": \"i-05", "\"i-0598c7d356eba48d7\""})
    void refusesAnInvalidDocument(String body) {
        serve(DOCUMENT, text(body));
        assertFalse(assertNodeFails(DOCUMENT, "'" + body + "'").retryable());
    }

    @ParameterizedTest
    @CsvSource({
        "i-0598c7d356eba48d7, odd, an instance id",
        "10.1.2.3, odd, an IPv4 address",
        "eu-west-1, no region, a region",
        "eu-west-1b, '', the field availabilityZone",
        "instanceId, other, the field instanceId",
        "region, other, the field region",
        "availabilityZone, other, the field availabilityZone"
    })
    void refusesADocumentWithAnInvalidOrMissingField(String good, String bad, String wanted) {
        serve(DOCUMENT, text(GOOD.replace(good, bad)));
        assertNodeFails(DOCUMENT, wanted);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "null", "two words"})
    void refusesAnInvalidToken(String invalid) {
        server.on("PUT " + TOKEN, text(invalid));
        assertNodeFails(TOKEN, "'" + invalid + "'");
    }

    @ParameterizedTest
    @CsvSource({"AUTO, null", "IPV6, \"10.1.2.3\""})
    void readsTheIpv6AddressIfThereIsNoOtherOrItIsWanted(IpFamily family, String privateIp) {
        settings.set("group.ipFamily", family);
        serve(DOCUMENT, text(GOOD.replace("\"10.1.2.3\"", privateIp)));
        serve(IPV6, text("2001:db8::7"));
        assertEquals(HostAddress.parse("2001:db8::7"), get(client().node()).address());
    }

    @ParameterizedTest
    @CsvSource({"AUTO", "IPV6"})
    void takesTheAddressOfAnIpv6OnlyInstanceFromItsDocument(IpFamily family) throws IOException {
        try (ScriptedServer overIpv6 = ScriptedServer.ipv6()) {
            overIpv6.on("PUT " + TOKEN, text("t")).on("GET " + DOCUMENT, text(GOOD.replace("10.1.2.3", "2001:db8::7")));
            settings.set("metadata.endpoint", URI.create("http://[::1]:" + overIpv6.port()));
            settings.set("group.ipFamily", family);
            assertEquals(HostAddress.parse("2001:db8::7"), get(client().node()).address());
        }
    }

    @Test
    void saysThatAnIpv6OnlyInstanceCannotUseIpv4() {
        settings.set("group.ipFamily", IpFamily.IPV4);
        serve(DOCUMENT, text(GOOD.replace("10.1.2.3", "2001:db8::7")));
        assertNodeFails("has only the IPv6 address 2001:db8::7", "group.ip-family");
    }

    @ParameterizedTest
    @ValueSource(strings = {"PUT " + TOKEN, "GET " + DOCUMENT})
    void treatsThrottlingAsRetryableWithALongerPause(String request) {
        server.on(request, text(429, ""));
        AwsCallException failure = assertNodeFails("answered 429", "throttles");
        assertEquals(AwsCallException.Kind.THROTTLED, failure.kind());
        assertTrue(failure.retryable());
    }

    @Test
    void refusesAnAddressOfTheOtherFamily() {
        settings.set("group.ipFamily", IpFamily.IPV6);
        assertNodeFails("no IPv6 address");
        serve(IPV6, text("10.0.0.1"));
        assertNodeFails(IPV6, "10.0.0.1");
        settings.set("group.ipFamily", IpFamily.IPV4);
        serve(IPV6, text("2001:db8::7"));
        serve(DOCUMENT, text(GOOD.replace("10.1.2.3", "")));
        assertNodeFails("privateIp");
    }

    @ParameterizedTest
    @ValueSource(strings = {"InService", "Standby", "Detached", "SomethingNew", "Terminating:Wait"})
    void ignoresOtherTargetStates(String state) {
        serve(TARGET_STATE, text(state));
        assertEquals(Optional.empty(), notice());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            # target state    | spot action   | notice      | text
            Terminated        | terminate     | INTERRUPTED | EC2 will terminate this spot instance at 2026-10-27T08:24:00Z
            Terminated        | stop          | INTERRUPTED | EC2 will stop this spot instance at 2026-10-27T08:24:00Z
            Warmed:Stopped    | ''            | WARM_POOL   | the auto scaling group puts this instance into its warm pool (target lifecycle state Warmed:Stopped)
            Warmed:Running    | ''            | WARM_POOL   | the auto scaling group puts this instance into its warm pool (target lifecycle state Warmed:Running)
            Warmed:Hibernated | ''            | WARM_POOL   | the auto scaling group puts this instance into its warm pool (target lifecycle state Warmed:Hibernated)
            Terminated        | ''            | TERMINATING | the auto scaling group is terminating this instance (target lifecycle state Terminated)
            Warmed:Terminated | ''            | TERMINATING | the auto scaling group is terminating this instance (target lifecycle state Warmed:Terminated)
            InService         | terminate     | INTERRUPTED | EC2 will terminate this spot instance at 2026-10-27T08:24:00Z
            InService         | stop          | AT_RISK     | EC2 will stop this spot instance at 2026-10-27T08:24:00Z
            InService         | hibernate     | AT_RISK     | EC2 will hibernate this spot instance at 2026-10-27T08:24:00Z
            InService         | something-new | AT_RISK     | EC2 will something-new this spot instance at 2026-10-27T08:24:00Z
            ''                | ''            | AT_RISK     | EC2 recommends replacing this spot instance since 2026-10-27T08:22:00Z
            """)
    void reportsTheStrongestNotice(String state, String action, Kind kind, String text) {
        String interruption = "{\"action\": \"" + action + "\", \"time\": \"2026-10-27T08:24:00Z\"}";
        serve(TARGET_STATE, text(state.isEmpty() ? 404 : 200, state));
        serve(SPOT_ACTION, text(action.isEmpty() ? 404 : 200, interruption));
        serve(REBALANCE, text("{\"noticeTime\": \"2026-10-27T08:22:00Z\"}"));
        assertEquals(Optional.of(new TerminationNotice(kind, text)), notice());
    }

    @ParameterizedTest
    @ValueSource(strings = {TARGET_STATE, SPOT_ACTION, REBALANCE})
    void doesNotTakeAFailureForTheAbsenceOfANotice(String path) {
        serve(path, text(503, ""));
        assertTrue(assertNoticeFails(path, "503").retryable());
        serve(path, text("<html>login</html>"));
        assertNoticeFails(path, "<html>login</html>");
        serve(path, text(""));
        assertNoticeFails(path);
    }

    @Test
    void anItemThatFailsDoesNotHideACertainNotice() {
        serve(TARGET_STATE, text(503, ""));
        serve(SPOT_ACTION, text("{\"action\": \"terminate\"}"));
        assertEquals(Kind.INTERRUPTED, notice().orElseThrow().kind());
        serve(TARGET_STATE, text("Terminated"));
        serve(SPOT_ACTION, text(503, ""));
        assertEquals(Kind.TERMINATING, notice().orElseThrow().kind());
    }

    @Test
    void refusesASpotNoticeThatNamesNoAction() {
        serve(SPOT_ACTION, text("{}"));
        assertNoticeFails(SPOT_ACTION, "the field action");
    }

    @Test
    void keepsItsTokenUntilThatIsRefused() {
        ImdsClient client = client();
        get(client.node());
        assertEquals(Optional.empty(), get(client.notice()), "there is no notice outside a group");
        assertEquals(List.of(TOKEN, DOCUMENT, TARGET_STATE, SPOT_ACTION, REBALANCE), pathsFrom(0));
        assertEquals(Optional.of("10800"), server.requests().getFirst().header("X-aws-ec2-metadata-token-ttl-seconds"));

        token.incrementAndGet();
        assertEquals(Optional.empty(), get(client.notice()));
        assertEquals(List.of(TARGET_STATE, TOKEN, TARGET_STATE, SPOT_ACTION, REBALANCE), pathsFrom(5));
    }
}
