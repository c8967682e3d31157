package io.etcdaws.platform.aws;

import io.etcdaws.model.RecordChange;
import io.etcdaws.model.aws.LifecycleTransition;
import io.etcdaws.model.aws.LocalNode;
import java.util.concurrent.CompletionStage;

/**
 * Changes the auto scaling group. One attempt each. A change returns a description for people; failures are {@link
 * AwsCallException}s.
 */
public interface GroupActions {
    /** Sets one tag of the group's record. */
    CompletionStage<String> write(LocalNode node, String group, RecordChange change);

    /** Completes the lifecycle action of this instance, if there is one. */
    CompletionStage<String> complete(LocalNode node, String group, LifecycleTransition transition);

    /**
     * Extends the lifecycle action of this instance by one heartbeat timeout, if there is one. AWS limits the total to
     * 48 hours or 100 timeouts.
     */
    CompletionStage<String> hold(LocalNode node, String group, LifecycleTransition transition);

    /** Whether a terminate hook is configured, and the group has it. */
    CompletionStage<Boolean> hasTerminateHook(LocalNode node, String group);
}
