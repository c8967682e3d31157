package io.etcdaws.membership.round;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.etcdaws.Calls;
import io.etcdaws.model.GroupRecord;
import io.etcdaws.model.ObservationText;
import io.etcdaws.model.RecordChange;
import io.etcdaws.model.aws.LifecycleTransition;
import io.etcdaws.model.aws.LocalNode;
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
    public CompletionStage<String> write(LocalNode node, String group, RecordChange change) {
        return switch (change.part()) {
            case CLUSTER, FOUNDERS, MARK, AGREEMENT ->
                acceptsTags
                        ? CompletableFuture.completedFuture("tagged")
                        : calls.ask((change.part() == GroupRecord.Part.CLUSTER
                                        ? "record "
                                        : ObservationText.name(change.part()) + " ")
                                + change.value());
            case CLOSED, TLS, BACKUP, PAUSE, PAUSE_SEEN ->
                calls.ask("set " + change.keyBeside("etcd-aws:cluster-id") + "=" + change.value());
        };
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
}
