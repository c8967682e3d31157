package io.etcdaws.membership.change;

import io.etcdaws.membership.change.ChangeOutcome.Changed;
import io.etcdaws.membership.change.ChangeOutcome.Refused;
import io.etcdaws.membership.change.ChangeOutcome.Uncertain;
import io.etcdaws.model.ClusterView;
import io.etcdaws.model.PeerState;
import io.etcdaws.model.PeerState.Serving;
import io.etcdaws.model.etcd.EtcdEndpoint;
import io.etcdaws.model.etcd.Member;
import io.etcdaws.model.etcd.MemberId;
import io.etcdaws.platform.etcd.ClientUrlCandidates;
import io.etcdaws.platform.etcd.EtcdCallFutures;
import io.etcdaws.platform.etcd.EtcdException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;

/**
 * Transfers the leadership to another voter. It needs no lock, because two transfers at once only cause two elections.
 *
 * <ol>
 *   <li>Probe the next leader, which must be healthy. A transfer to a frozen voter stops all writes for about 1 s.
 *   <li>Ask the leader to transfer.
 *   <li>Ask both who leads, unless etcd refused.
 * </ol>
 */
final class LeadershipTransfer extends ChangeAttempt {
    private final Member to;
    private final EtcdEndpoint leader;

    LeadershipTransfer(Context context, Member to, ClusterView basis, EtcdEndpoint leader) {
        super(context, basis);
        this.to = to;
        this.leader = leader;
    }

    @Override
    CompletionStage<ChangeOutcome> begin() {
        return probeNextLeaderAnd(List.of()).thenCompose(this::transfer);
    }

    private CompletionStage<ChangeOutcome> transfer(List<PeerState> seen) {
        Optional<Serving> next = basis.servingAmong(seen)
                .filter(it -> it.self().equals(to.id()) && it.healthy() && !it.learner())
                .findFirst();
        if (next.isEmpty()) {
            return refuseForNow(to + " cannot become the leader now: " + describe(seen));
        }
        if (next.get().leads()) {
            return done(new Changed(basis.members(), to + " is already the leader"));
        }
        if (!maySend()) {
            return refuseForNow("timed out before it was sent");
        }
        return EtcdCallFutures.branch(
                client.transferLeadership(leader, to.id()), _ -> readBack("etcd confirmed it"), this::failed);
    }

    private CompletionStage<ChangeOutcome> failed(EtcdException why) {
        // A refusal is never permanent, because a leader can also be removed without a transfer.
        return why.kind().nothingDone()
                ? refuseForNow(why.detail())
                : after(LONGER_THAN_AN_ELECTION, () -> readBack(why.detail()));
    }

    private CompletionStage<ChangeOutcome> readBack(String after) {
        return probeNextLeaderAnd(List.of(leader)).thenApply(seen -> {
            List<MemberId> leaders =
                    basis.servingAmong(seen).flatMap(it -> it.leader().stream()).toList();
            if (leaders.contains(to.id())) {
                return new Changed(basis.members(), to + " is the leader; " + after);
            }
            return leaders.isEmpty()
                    ? new Uncertain("no member reported the leader; " + after)
                    : new Refused(leaders.getFirst() + " is the leader, not " + to + "; " + after, false);
        });
    }

    private CompletionStage<List<PeerState>> probeNextLeaderAnd(List<EtcdEndpoint> others) {
        Map<EtcdEndpoint, Duration> peers = new LinkedHashMap<>();
        ClientUrlCandidates.of(to, List.of(leader)).forEach(peer -> peers.put(peer, context.probeDeadline()));
        others.forEach(peer -> peers.put(peer, context.probeDeadline()));
        return probe(peers);
    }

    private static String describe(List<PeerState> seen) {
        return seen.stream().map(PeerState::describe).distinct().collect(Collectors.joining("; "));
    }
}
