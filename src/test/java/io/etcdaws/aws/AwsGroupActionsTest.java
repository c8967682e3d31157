package io.etcdaws.aws;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.ScriptedServer;
import io.etcdaws.aws.AwsFailure.Kind;
import io.etcdaws.membership.Node;
import io.etcdaws.membership.Transition;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Uses a launch hook and no termination hook. */
class AwsGroupActionsTest {
    private static final Node NODE = TestSettings.NODE;
    private static final String COMPLETE = "CompleteLifecycleAction";
    private static final String HEARTBEAT = "RecordLifecycleActionHeartbeat";

    private final FakeAws aws = new FakeAws();
    private final List<String> calls = new CopyOnWriteArrayList<>();
    private final GroupActions actions = AwsGroupSource.create(
                    WarmKit.KIT.system(),
                    TestSettings.member().settings(),
                    (action, outcome) -> calls.add(action + " " + outcome))
            .actions();

    @AfterEach
    void close() {
        aws.close();
    }

    private static String get(CompletionStage<String> stage) {
        return stage.toCompletableFuture().join();
    }

    private static AwsFailure failure(CompletionStage<String> stage) {
        CompletionException wrapped = assertThrows(CompletionException.class, () -> get(stage));
        return assertInstanceOf(AwsFailure.class, wrapped.getCause());
    }

    private CompletionStage<String> act(String action) {
        return switch (action) {
            case "CreateOrUpdateTags" -> actions.record(NODE, "etcd", "cafe");
            case COMPLETE -> actions.complete(NODE, "etcd", Transition.LAUNCHING);
            case HEARTBEAT -> actions.hold(NODE, "etcd", Transition.LAUNCHING);
            default -> throw new AssertionError(action);
        };
    }

    @Test
    void recordsTheMarkOnTheGroupAlone() {
        assertEquals("tagged group etcd with etcd-aws:cluster-id=cafe", get(actions.record(NODE, "etcd", "cafe")));
        Map<String, String> call = aws.calls("CreateOrUpdateTags").get(0);
        assertEquals("etcd", call.get("Tags.member.1.ResourceId"));
        assertEquals("auto-scaling-group", call.get("Tags.member.1.ResourceType"));
        assertEquals("etcd-aws:cluster-id", call.get("Tags.member.1.Key"));
        assertEquals("cafe", call.get("Tags.member.1.Value"));
        assertEquals("false", call.get("Tags.member.1.PropagateAtLaunch"));
        assertEquals(List.of("autoscaling:CreateOrUpdateTags ok"), calls);
    }

    @ParameterizedTest
    @CsvSource({COMPLETE + ", completed", HEARTBEAT + ", extended"})
    void completesOrHoldsTheActionOfTheTransitionsHook(String action, String done) {
        aws.withWaiting("i-00000001", "etcd-launch");
        assertEquals("the lifecycle action of hook 'etcd-launch' is " + done, get(act(action)));
        Map<String, String> call = aws.calls(action).get(0);
        assertEquals("etcd", call.get("AutoScalingGroupName"));
        assertEquals("etcd-launch", call.get("LifecycleHookName"));
        assertEquals("i-00000001", call.get("InstanceId"));
        assertEquals(action.equals(COMPLETE) ? "CONTINUE" : null, call.get("LifecycleActionResult"));
    }

    @Test
    void leavesHooksAloneThatAreNotSet() {
        String none = "no lifecycle hook is configured for terminating";
        assertEquals(none, get(actions.complete(NODE, "etcd", Transition.TERMINATING)));
        assertEquals(none, get(actions.hold(NODE, "etcd", Transition.TERMINATING)));
        assertEquals(List.of(), aws.requests());
    }

    @ParameterizedTest
    @ValueSource(strings = {COMPLETE, HEARTBEAT})
    void succeedsIfNoLifecycleActionIsPending(String action) {
        assertEquals("the lifecycle action of hook 'etcd-launch' is not active", get(act(action)));
        assertEquals(List.of("autoscaling:" + action + " ok"), calls);
    }

    @ParameterizedTest
    @CsvSource({
        "400, ValidationError, AutoScalingGroup name not found - null",
        "400, ValidationError, The action No active Lifecycle Action found is unknown",
        "400, Other, No active Lifecycle Action found with instance ID i-00000001",
    })
    void failsOnOtherRefusals(int status, String code, String message) {
        aws.fails(COMPLETE, FakeAws.autoScalingError(status, code, message));
        AwsFailure failure = failure(act(COMPLETE));
        assertEquals(Kind.OTHER, failure.kind());
        assertTrue(failure.getMessage().contains(message), failure.getMessage());
    }

    @ParameterizedTest
    @ValueSource(strings = {"CreateOrUpdateTags", COMPLETE, HEARTBEAT})
    void namesThePermissionThatIsMissing(String action) {
        aws.fails(action, FakeAws.autoScalingError(403, "AccessDenied", "You are not authorized"));
        AwsFailure failure = failure(act(action));
        assertEquals(Kind.DENIED, failure.kind());
        assertTrue(failure.getMessage().contains("Allow the action autoscaling:" + action), failure.getMessage());
        assertEquals(List.of("autoscaling:" + action + " denied"), calls);
    }

    @ParameterizedTest
    @ValueSource(strings = {"CreateOrUpdateTags", COMPLETE, HEARTBEAT})
    void failsOnAnInvalidAnswerWithoutRetrying(String action) {
        aws.fails(action, FakeAws.autoScalingError(500, "InternalFailure", "it says no"));
        assertTrue(failure(act(action)).retryable());
        aws.fails(action, ScriptedServer.xml(200, "<html>login</html>"));
        assertEquals(Kind.OTHER, failure(act(action)).kind());
        assertEquals(2, aws.calls(action).size(), "the SDK must not try again by itself");
    }
}
