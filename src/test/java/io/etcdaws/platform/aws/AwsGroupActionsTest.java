package io.etcdaws.platform.aws;

import static io.etcdaws.platform.aws.TestSettings.NODE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.ScriptedServer;
import io.etcdaws.model.ClusterTag;
import io.etcdaws.model.RecordChange;
import io.etcdaws.model.aws.LifecycleTransition;
import io.etcdaws.platform.aws.AwsCallException.Kind;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Uses a launch hook and no termination hook. */
@Tag("thorough")
class AwsGroupActionsTest extends AwsApiFixture {
    private static final String COMPLETE = "CompleteLifecycleAction";
    private static final String HEARTBEAT = "RecordLifecycleActionHeartbeat";

    private CompletionStage<String> act(String action) {
        return switch (action) {
            case "CreateOrUpdateTags" ->
                source().actions().write(NODE, "etcd", RecordChange.of(ClusterTag.parse("cafe")));
            case COMPLETE -> source().actions().complete(NODE, "etcd", LifecycleTransition.LAUNCHING);
            case HEARTBEAT -> source().actions().hold(NODE, "etcd", LifecycleTransition.LAUNCHING);
            default -> throw new AssertionError(action);
        };
    }

    @Test
    void recordsTheTagOnTheGroupAlone() {
        answer("CreateOrUpdateTags", autoScalingResult("CreateOrUpdateTags", ""));
        assertEquals("tagged group etcd with etcd-aws:cluster-id=cafe", get(act("CreateOrUpdateTags")));
        Map<String, String> call = calls("CreateOrUpdateTags").getFirst();
        assertEquals("etcd", call.get("Tags.member.1.ResourceId"));
        assertEquals("auto-scaling-group", call.get("Tags.member.1.ResourceType"));
        assertEquals("etcd-aws:cluster-id", call.get("Tags.member.1.Key"));
        assertEquals("cafe", call.get("Tags.member.1.Value"));
        assertEquals("false", call.get("Tags.member.1.PropagateAtLaunch"));
        assertEquals(List.of("autoscaling:CreateOrUpdateTags ok"), outcomes);
    }

    @ParameterizedTest
    @CsvSource({COMPLETE + ", completed", HEARTBEAT + ", extended"})
    void completesOrHoldsTheActionOfTheTransitionsHook(String action, String done) {
        answer(action, autoScalingResult(action, ""));
        assertEquals("the lifecycle action of hook 'etcd-launch' is " + done, get(act(action)));
        Map<String, String> call = calls(action).getFirst();
        assertEquals("etcd", call.get("AutoScalingGroupName"));
        assertEquals("etcd-launch", call.get("LifecycleHookName"));
        assertEquals("i-00000001", call.get("InstanceId"));
        assertEquals(action.equals(COMPLETE) ? "CONTINUE" : null, call.get("LifecycleActionResult"));
    }

    @Test
    void leavesHooksAloneThatAreNotSet() {
        String none = "no lifecycle hook is configured for terminating";
        assertEquals(none, get(source().actions().complete(NODE, "etcd", LifecycleTransition.TERMINATING)));
        assertEquals(none, get(source().actions().hold(NODE, "etcd", LifecycleTransition.TERMINATING)));
        assertEquals(List.of(), server.requests());
    }

    @ParameterizedTest
    @ValueSource(strings = {COMPLETE, HEARTBEAT})
    void succeedsIfNoLifecycleActionIsPending(String action) {
        answer(action, autoScalingError(400, "ValidationError", "No active Lifecycle Action found with instance ID"));
        assertEquals("the lifecycle action of hook 'etcd-launch' is not active", get(act(action)));
        assertEquals(List.of("autoscaling:" + action + " ok"), outcomes);
    }

    @ParameterizedTest
    @CsvSource({
        "400, ValidationError, AutoScalingGroup name not found - null, true",
        "400, ValidationError, The action No active Lifecycle Action found is unknown, false",
        "400, Other, No active Lifecycle Action found with instance ID i-00000001, false",
    })
    void failsOnOtherRefusals(int status, String code, String message, boolean retryable) {
        answer(COMPLETE, autoScalingError(status, code, message));
        assertEquals(retryable, assertFails(act(COMPLETE), Kind.OTHER, message).retryable());
    }

    /** The errors of the call in the API's model, and the common errors of the API. */
    @ParameterizedTest
    @CsvSource({
        "400, ResourceInUse, true, ResourceInUse",
        "400, AlreadyExists, true, AlreadyExists",
        "500, ResourceContention, true, ResourceContention",
        "400, LimitExceeded, false, remove one",
        "400, Throttling, true, was throttled",
        "400, RequestExpired, true, clock",
        "403, ExpiredToken, true, credentials",
        "408, RequestTimeout, true, RequestTimeout",
        "503, ServiceUnavailable, true, ServiceUnavailable",
        "400, ValidationError, false, ValidationError",
    })
    void repeatsTheTagOnlyAfterAPassingError(int status, String code, boolean retryable, String said) {
        answer("CreateOrUpdateTags", autoScalingError(status, code, "it says no"));
        assertEquals(
                retryable,
                assertFails(act("CreateOrUpdateTags"), AwsCallException.class, said)
                        .retryable());
    }

    @Test
    void aCommandRepeatsItsCallAfterAPassingError() {
        Iterator<ScriptedServer.Answer> answers = List.of(
                        autoScalingError(400, "ResourceInUse", "in use"), autoScalingResult("CreateOrUpdateTags", ""))
                .iterator();
        answer("CreateOrUpdateTags", _ -> answers.next());
        assertTrue(BlockingAwsCall.await(settings.build(), () -> act("CreateOrUpdateTags"))
                .startsWith("tagged"));
        assertEquals(2, calls("CreateOrUpdateTags").size());
    }

    @ParameterizedTest
    @CsvSource({"etcd-terminate, true", "of-somebody-else, false"})
    void looksForItsOwnTerminateHook(String existing, boolean found) {
        String action = "DescribeLifecycleHooks";
        answer(action, autoScalingResult(action, element("LifecycleHooks/member/LifecycleHookName", existing)));
        assertEquals(false, get(source().actions().hasTerminateHook(NODE, "etcd")), "none is configured");
        settings.set("group.terminateHook", Optional.of("etcd-terminate"));
        assertEquals(found, get(source().actions().hasTerminateHook(NODE, "etcd")));
    }

    @ParameterizedTest
    @ValueSource(strings = {"CreateOrUpdateTags", COMPLETE, HEARTBEAT})
    void namesThePermissionThatIsMissing(String action) {
        answer(action, autoScalingError(403, "AccessDenied", "You are not authorized"));
        assertFails(act(action), Kind.DENIED, "Allow the action autoscaling:" + action);
        assertEquals(List.of("autoscaling:" + action + " denied"), outcomes);
    }

    @ParameterizedTest
    @ValueSource(strings = {"CreateOrUpdateTags", COMPLETE, HEARTBEAT})
    void failsOnAnInvalidAnswerWithoutRetrying(String action) {
        answer(action, autoScalingError(500, "InternalFailure", "it says no"));
        assertTrue(assertFails(act(action), Kind.OTHER).retryable());
        answer(action, ScriptedServer.xml(200, "<html>login</html>"));
        assertFails(act(action), Kind.OTHER);
        assertEquals(2, calls(action).size(), "the SDK must not try again by itself");
    }
}
