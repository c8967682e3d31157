package io.etcdaws.platform.aws;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.etcdaws.model.RecordChange;
import io.etcdaws.model.aws.LifecycleTransition;
import io.etcdaws.model.aws.LocalNode;
import java.util.EnumMap;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import software.amazon.awssdk.awscore.AwsResponse;
import software.amazon.awssdk.awscore.exception.AwsErrorDetails;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.services.autoscaling.AutoScalingAsyncClient;
import software.amazon.awssdk.services.autoscaling.model.LifecycleHook;
import software.amazon.awssdk.services.autoscaling.model.Tag;

/** Acts on the group through the Auto Scaling API. */
public final class AwsGroupActions implements GroupActions {
    private final RegionalAwsClient<AutoScalingAsyncClient> autoScaling;
    private final AwsSettings settings;
    private final Map<LifecycleTransition, String> hooks = new EnumMap<>(LifecycleTransition.class);

    AwsGroupActions(RegionalAwsClient<AutoScalingAsyncClient> autoScaling, AwsSettings settings) {
        this.autoScaling = autoScaling;
        this.settings = settings;
        settings.group().launchHook().ifPresent(hook -> hooks.put(LifecycleTransition.LAUNCHING, hook));
        settings.group().terminateHook().ifPresent(hook -> hooks.put(LifecycleTransition.TERMINATING, hook));
    }

    private interface HookRequest {
        CompletionStage<? extends AwsResponse> send(AutoScalingAsyncClient client, String hook);
    }

    @Override
    public CompletionStage<String> write(LocalNode node, String group, RecordChange change) {
        Tag tag = Tag.builder()
                .resourceType("auto-scaling-group")
                .resourceId(group)
                .key(change.keyBeside(settings.group().clusterTagKey()))
                .value(change.value())
                .propagateAtLaunch(false)
                .build();
        return autoScaling
                .call(node, "autoscaling:CreateOrUpdateTags", client -> client.createOrUpdateTags(it -> it.tags(tag)))
                .thenApply(_ -> "tagged group " + group + " with " + tag.key() + "=" + tag.value());
    }

    @Override
    public CompletionStage<String> complete(LocalNode node, String group, LifecycleTransition transition) {
        HookRequest request = (client, hook) -> client.completeLifecycleAction(it -> it.autoScalingGroupName(group)
                .lifecycleHookName(hook)
                .instanceId(node.id().value())
                .lifecycleActionResult("CONTINUE"));
        return callHook(node, transition, "autoscaling:CompleteLifecycleAction", request, "is completed");
    }

    @Override
    public CompletionStage<String> hold(LocalNode node, String group, LifecycleTransition transition) {
        HookRequest request =
                (client, hook) -> client.recordLifecycleActionHeartbeat(it -> it.autoScalingGroupName(group)
                        .lifecycleHookName(hook)
                        .instanceId(node.id().value()));
        return callHook(node, transition, "autoscaling:RecordLifecycleActionHeartbeat", request, "is extended");
    }

    @Override
    public CompletionStage<Boolean> hasTerminateHook(LocalNode node, String group) {
        return hooks.containsKey(LifecycleTransition.TERMINATING)
                ? missingHooks(node, group).thenApply(missing -> !missing.containsKey(LifecycleTransition.TERMINATING))
                : completedFuture(false);
    }

    /** The configured lifecycle hooks that the group does not have. */
    public CompletionStage<Map<LifecycleTransition, String>> missingHooks(LocalNode node, String group) {
        String action = "autoscaling:DescribeLifecycleHooks";
        return autoScaling
                .call(node, action, client -> client.describeLifecycleHooks(it -> it.autoScalingGroupName(group)))
                .thenApply(answer -> {
                    Map<LifecycleTransition, String> missing = new EnumMap<>(hooks);
                    for (LifecycleHook existing : answer.lifecycleHooks()) {
                        missing.values().removeIf(hook -> hook.equals(existing.lifecycleHookName()));
                    }
                    return missing;
                });
    }

    private CompletionStage<String> callHook(
            LocalNode node, LifecycleTransition transition, String action, HookRequest request, String done) {
        String hook = hooks.get(transition);
        if (hook == null) {
            return completedFuture(
                    "no lifecycle hook is configured for " + transition.name().toLowerCase(Locale.ROOT));
        }
        return autoScaling
                .callUnverified(node, action, client -> wasActive(request.send(client, hook)))
                .thenApply(
                        active -> "the lifecycle action of hook '" + hook + "' " + (active ? done : "is not active"));
    }

    /** AWS uses one error code for many errors, so only the message shows that there is no lifecycle action. */
    private static CompletionStage<Boolean> wasActive(CompletionStage<? extends AwsResponse> call) {
        return call.thenAccept(RegionalAwsClient::verify).thenApply(_ -> true).exceptionally(failure -> {
            AwsErrorDetails error = failure.getCause() instanceof AwsServiceException it ? it.awsErrorDetails() : null;
            if (error != null
                    && "ValidationError".equals(error.errorCode())
                    && String.valueOf(error.errorMessage()).startsWith("No active Lifecycle Action found")) {
                return false;
            }
            throw new CompletionException(failure.getCause());
        });
    }
}
