package io.etcdaws.membership.change;

import io.etcdaws.membership.rules.change.NextLeaderSelection;
import io.etcdaws.model.ClusterView;
import io.etcdaws.model.etcd.EtcdEndpoint;
import io.etcdaws.model.etcd.MemberId;
import io.etcdaws.platform.etcd.ClientUrlCandidates;
import io.etcdaws.platform.etcd.EtcdClient;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;

/** Asks the candidates for {@link NextLeaderSelection} when their etcd started. */
public final class EtcdStartTimeReader {

    private EtcdStartTimeReader() {}

    /** Returns when the etcd of each candidate started. The stage never fails: a member that does not answer is left out. */
    public static CompletionStage<Map<MemberId, Instant>> ask(
            EtcdClient client, ClusterView view, List<EtcdEndpoint> known) {
        Map<MemberId, Instant> started = new ConcurrentHashMap<>();
        CompletableFuture<?>[] answers = NextLeaderSelection.candidates(view).stream()
                .flatMap(voter -> ClientUrlCandidates.of(voter, known)
                        .limit(1)
                        .map(peer -> client.startedAt(peer)
                                .thenAccept(time -> time.ifPresent(it -> started.put(voter.id(), it)))
                                .toCompletableFuture()))
                .toArray(CompletableFuture<?>[]::new);
        return CompletableFuture.allOf(answers).handle((_, _) -> Map.copyOf(started));
    }
}
