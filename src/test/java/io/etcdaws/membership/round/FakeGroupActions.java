package io.etcdaws.membership.round;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.etcdaws.Calls;
import io.etcdaws.model.aws.LifecycleTransition;
import io.etcdaws.model.aws.LocalNode;
import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.model.etcd.InitialCluster;
import io.etcdaws.platform.aws.GroupActions;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Records calls to the auto scaling group, which the test then answers. */
final class FakeGroupActions implements GroupActions {
    private final Calls<String, String> calls = new Calls<>();

    /** For a test that is not about the tag. */
    boolean acceptsTags;

    /**
     * Asserts the next call and returns its pending answer. Examples: {@code record cafe}, {@code complete LAUNCHING},
     * {@code hold ...}.
     */
    CompletableFuture<String> asked(String what) {
        Calls.Call<String, String> next = calls.next();
        assertEquals(what, next.question());
        return next.answer();
    }

    void expectNone() {
        calls.expectNone();
    }

    @Override
    public CompletionStage<String> record(LocalNode node, String group, String tag) {
        return acceptsTags ? CompletableFuture.completedFuture("tagged") : calls.ask("record " + tag);
    }

    @Override
    public CompletionStage<String> recordFounder(LocalNode node, String group, InitialCluster file, ClusterId cluster) {
        return record(node, group, "founder of " + cluster);
    }

    @Override
    public CompletionStage<String> complete(LocalNode node, String group, LifecycleTransition transition) {
        return calls.ask("complete " + transition);
    }

    @Override
    public CompletionStage<String> hold(LocalNode node, String group, LifecycleTransition transition) {
        return calls.ask("hold " + transition);
    }

    @Override
    public CompletionStage<Boolean> hasTerminateHook(LocalNode node, String group) {
        return calls.ask("has terminate hook").thenApply(Boolean::parseBoolean);
    }

    @Override
    public CompletionStage<String> setTag(LocalNode node, String group, String key, String value) {
        return calls.ask("set " + key + "=" + value);
    }
}
