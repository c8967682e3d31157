package io.etcdaws.platform.aws;

import io.etcdaws.model.aws.LifecycleTransition;
import io.etcdaws.model.aws.LocalNode;
import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.model.etcd.InitialCluster;
import java.util.concurrent.CompletionStage;

/**
 * Changes the auto scaling group. One attempt each. A change returns a description for people; failures are {@link
 * AwsCallException}s.
 */
public interface GroupActions {
    /** Sets the group's tag with its cluster. */
    CompletionStage<String> record(LocalNode node, String group, String tag);

    /** Sets the tags that list the founders of a cluster, and say that this one begins to form it. */
    CompletionStage<String> recordFounder(LocalNode node, String group, InitialCluster file, ClusterId cluster);

    /** Sets any tag of the group. */
    CompletionStage<String> setTag(LocalNode node, String group, String key, String value);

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
