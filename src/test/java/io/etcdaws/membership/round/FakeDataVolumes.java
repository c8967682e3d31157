package io.etcdaws.membership.round;

import io.etcdaws.membership.round.ports.DataVolumes;
import io.etcdaws.model.aws.LocalNode;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;

/** Records the calls, and gives each the same answer. */
final class FakeDataVolumes implements DataVolumes {
    final List<String> calls = new CopyOnWriteArrayList<>();
    volatile CompletableFuture<String> answer = CompletableFuture.completedFuture("done");

    @Override
    public CompletionStage<?> keep(LocalNode node, String group) {
        calls.add("keep");
        return answer;
    }

    @Override
    public CompletionStage<?> release(LocalNode node) {
        calls.add("release");
        return answer;
    }
}
