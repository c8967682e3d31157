package io.etcdaws.platform.aws;

import io.etcdaws.model.aws.LifecycleState;
import io.etcdaws.model.aws.LifecycleTransition;
import io.etcdaws.platform.os.Retry;
import java.time.Duration;
import java.util.Optional;
import software.amazon.awssdk.services.autoscaling.AutoScalingAsyncClient;
import software.amazon.awssdk.services.autoscaling.model.AutoScalingInstanceDetails;

/** The launch of this instance, while it waits at a lifecycle hook. All methods block, and fail with {@link AwsCallException}. */
public final class PendingLaunch {
    private static final String ABANDON = "ABANDON";
    private static final Duration UNTIL_AT_HOOK = Duration.ofMinutes(1);
    private static final Duration PAUSE = Duration.ofSeconds(2);

    private final AwsClients aws;
    private final AutoScalingAsyncClient client;
    private final String hook;

    public PendingLaunch(AwsClients aws, String hook) {
        this.aws = aws;
        this.client = aws.client(AutoScalingAsyncClient.builder());
        this.hook = hook;
    }

    /** Abandons the launch now, if the group would do that when the hook expires. The last words come first, because the instance then ends. */
    public void abandon(Runnable lastWords) {
        Optional<String> group = holdingGroup().filter(this::abandonsAtExpiry);
        if (group.isPresent()) {
            lastWords.run();
            aws.call(
                    "autoscaling:CompleteLifecycleAction",
                    () -> client.completeLifecycleAction(it -> it.autoScalingGroupName(group.get())
                            .lifecycleHookName(hook)
                            .instanceId(aws.node().id().value())
                            .lifecycleActionResult(ABANDON)));
        }
    }

    /** The user data can fail before the instance has reached the hook. */
    private Optional<String> holdingGroup() {
        Retry retry = Retry.within(UNTIL_AT_HOOK, PAUSE);
        Optional<AutoScalingInstanceDetails> self = describeSelf();
        while (self.filter(it -> it.lifecycleState().endsWith("Pending")).isPresent() && retry.pause()) {
            self = describeSelf();
        }
        return self.filter(it -> new LifecycleState(it.lifecycleState()).waitsAt(LifecycleTransition.LAUNCHING))
                .map(AutoScalingInstanceDetails::autoScalingGroupName);
    }

    private Optional<AutoScalingInstanceDetails> describeSelf() {
        String id = aws.node().id().value();
        return aws
                .call(
                        "autoscaling:DescribeAutoScalingInstances",
                        () -> client.describeAutoScalingInstances(it -> it.instanceIds(id)))
                .autoScalingInstances()
                .stream()
                .findFirst();
    }

    private boolean abandonsAtExpiry(String group) {
        return aws
                .call(
                        "autoscaling:DescribeLifecycleHooks",
                        () -> client.describeLifecycleHooks(it -> it.autoScalingGroupName(group)))
                .lifecycleHooks()
                .stream()
                .anyMatch(it -> hook.equals(it.lifecycleHookName()) && ABANDON.equals(it.defaultResult()));
    }
}
