package io.etcdaws.node.setup.commands;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.ScriptedServer;
import io.etcdaws.node.reports.FakeCloudWatch;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The calls of {@code setup} with the clients of the SDK. The answers are those of the API references. */
@Tag("thorough")
class SetupAwsTest extends FreshMachineTest {
    private static final String SIGNAL = "--role proxy --group etcd --signal etcd/Group";

    private final ScriptedServer metadata = ScriptedServer.start()
            .on("PUT /latest/api/token", ScriptedServer.text("token"))
            .otherwise(ScriptedServer.text("""
                    {"instanceId": "i-12345678", "region": "eu-west-1", "availabilityZone": "eu-west-1a", "privateIp": "10.0.0.1"}"""));

    private FakeCloudWatch aws;

    @BeforeEach
    void serve() throws IOException {
        setup.host.usesSdk = true;
        setup.host.write("/var/lib/etcd-aws/endpoints", "ready");
        setup.lines.environment.put(
                "AWS_EC2_METADATA_SERVICE_ENDPOINT", metadata.url().toString());
        aws = new FakeCloudWatch(setup.lines);
    }

    @AfterEach
    void stop() {
        aws.close();
        metadata.close();
    }

    private static ScriptedServer.Answer error(int status, String code) {
        return ScriptedServer.xml(
                status,
                "<ErrorResponse><Error><Code>" + code + "</Code><Message>refused</Message></Error></ErrorResponse>");
    }

    @Test
    @Tag("slow")
    void aSignalNamesTheStackTheResourceAndThisInstanceAndIsRepeatedIfNoAnswerComes() {
        aws.server.otherwise(
                _ -> aws.server.requests().size() < 2
                        ? ScriptedServer.RESET
                        : ScriptedServer.xml(
                                200,
                                "<SignalResourceResponse><ResponseMetadata><RequestId>1</RequestId></ResponseMetadata></SignalResourceResponse>"));

        assertFalse(setup.succeeds(SIGNAL).contains("not waiting"));

        String signal =
                "Action=SignalResource&Version=2010-05-15&StackName=etcd&LogicalResourceId=Group&UniqueId=i-12345678&Status=SUCCESS";
        assertEquals(
                List.of(signal, signal),
                aws.server.requests().stream().map(ScriptedServer.Request::body).toList());
    }

    @Test
    void anUnexpectedSignalIsHarmlessButADeniedOneFails() {
        aws.server.otherwise(error(400, "ValidationError"));
        assertTrue(setup.succeeds(SIGNAL).contains("CloudFormation is not waiting for a signal: refused"));

        aws.server.otherwise(error(403, "AccessDenied"));
        setup.fails(SIGNAL, 1, "cannot signal CloudFormation: cloudformation:SignalResource was denied");
    }

    @Test
    void aFailureIsSignalledEvenIfTheLogIsDenied() {
        aws.server.otherwise(request -> request.header("X-Amz-Target").isPresent()
                ? FakeCloudWatch.answer(400, "{\"__type\": \"AccessDeniedException\"}")
                : error(400, "ValidationError"));

        setup.fails(
                SIGNAL + " --audit-log /log --tls-client /missing", 1, "cannot send the reason to the log group /log");

        List<ScriptedServer.Request> requests = aws.server.requests();
        assertTrue(requests.getLast().body().endsWith("Status=FAILURE"));
    }

    @ParameterizedTest
    @CsvSource({
        "Pending:Wait, own, ABANDON, true",
        "Pending:Wait, own, CONTINUE, false",
        "Pending:Wait, other, ABANDON, false",
        "InService, own, ABANDON, false"
    })
    void aFailedBootAbandonsOnlyALaunchThatItsHookWouldAbandon(
            String state, String hook, String atExpiry, boolean abandons) throws IOException {
        bootsIn(state, hook, atExpiry);

        setup.fails("--set ETCD_AWS_GROUP_LAUNCH_HOOK=own --set ETCD_AWS_CHANGES_RETENTION=72", 2, "RETENTION");

        assertEquals(abandons, hasAbandoned());
    }

    @ParameterizedTest
    @CsvSource({"AWS_CA_BUNDLE, /missing.pem", "HTTPS_PROXY, socks5://127.0.0.1:1"})
    void aBootWithAWrongWayToAwsIsAbandonedWithoutThatWay(String name, String value) throws IOException {
        bootsIn("Pending:Wait", "etcd-aws-launch", "ABANDON");
        setup.lines.environment.put(name, value);

        setup.fails("--set " + name + "=" + value, 2, "abandoning the launch");

        assertTrue(hasAbandoned());
    }

    private void bootsIn(String state, String hook, String atExpiry) throws IOException {
        setup.host.write("/proc/self/cgroup", "0::/system.slice/cloud-final.service\n");
        aws.server.otherwise(request -> ScriptedServer.xml(200, """
        <%1$sResponse><%1$sResult>
        <AutoScalingInstances><member><AutoScalingGroupName>etcd</AutoScalingGroupName><LifecycleState>%2$s</LifecycleState></member></AutoScalingInstances>
        <LifecycleHooks><member><LifecycleHookName>%3$s</LifecycleHookName><DefaultResult>%4$s</DefaultResult></member></LifecycleHooks>
        </%1$sResult><ResponseMetadata><RequestId>1</RequestId></ResponseMetadata></%1$sResponse>""".formatted(
                        request.body().split("[=&]", 3)[1],
                        aws.server.requests().size() < 2 ? "Pending" : state,
                        hook,
                        atExpiry)));
    }

    private boolean hasAbandoned() {
        return aws.server.requests().stream().anyMatch(it -> it.body().contains("LifecycleActionResult=ABANDON"));
    }
}
