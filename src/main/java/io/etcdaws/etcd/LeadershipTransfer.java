package io.etcdaws.etcd;

import io.etcdaws.etcd.ChangeOutcome.Changed;
import io.etcdaws.etcd.ChangeOutcome.Refused;
import io.etcdaws.etcd.ChangeOutcome.Uncertain;
import io.etcdaws.membership.ClusterView;
import io.etcdaws.membership.Endpoint;
import io.etcdaws.membership.Member;
import io.etcdaws.membership.MemberId;
import io.etcdaws.membership.PeerState;
import io.etcdaws.membership.PeerState.Serving;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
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
final class LeadershipTransfer extends Work {
    private final EtcdClient client;
    private final Pause pause;
    private final Member to;
    private final ClusterView basis;
    private final Endpoint leader;
    private final Duration probeDeadline;

    LeadershipTransfer(
            EtcdClient client, Pause pause, Member to, ClusterView basis, Endpoint leader, Duration probeDeadline) {
        this.client = client;
        this.pause = pause;
        this.to = to;
        this.basis = basis;
        this.leader = leader;
        this.probeDeadline = probeDeadline;
    }

    @Override
    CompletionStage<ChangeOutcome> begin() {
        return look(ClientUrls.of(to, List.of(leader))).thenCompose(this::move);
    }

    private CompletionStage<ChangeOutcome> move(List<PeerState> seen) {
        Optional<Serving> heir = basis.servingAmong(seen)
                .filter(it -> it.self().equals(to.id()) && it.healthy() && !it.learner())
                .findFirst();
        if (heir.isEmpty()) {
            return done(new Refused(to + " cannot become the leader now: " + describe(seen), false));
        }
        if (heir.get().leads()) {
            return done(new Changed(basis.members(), to + " is already the leader"));
        }
        if (!maySend()) {
            return done(new Refused("timed out before it was sent", false));
        }
        return client.transferLeadership(leader, to.id())
                .handle((moved, failure) ->
                        failure == null ? whoLeads("etcd confirmed it") : judge(EtcdException.of(failure)))
                .thenCompose(stage -> stage);
    }

    private CompletionStage<ChangeOutcome> judge(EtcdException why) {
        if (why.kind().nothingDone()) {
            // Never permanent, because a leader can also be removed without a transfer.
            return done(new Refused(message(why), false));
        }
        return pause.of(LockedChange.LONGER_THAN_AN_ELECTION).thenCompose(passed -> whoLeads(message(why)));
    }

    private CompletionStage<ChangeOutcome> whoLeads(String after) {
        Set<Endpoint> both = new LinkedHashSet<>(ClientUrls.of(to, List.of(leader)));
        both.add(leader);
        return look(both).thenApply(seen -> {
            Set<MemberId> leaders = basis.servingAmong(seen)
                    .flatMap(it -> it.leader().stream())
                    .collect(Collectors.toCollection(LinkedHashSet::new));
            if (leaders.contains(to.id())) {
                return new Changed(basis.members(), to + " is the leader; " + after);
            }
            return leaders.isEmpty()
                    ? new Uncertain("no member reported the leader; " + after)
                    : new Refused(leaders.iterator().next() + " is the leader, not " + to + "; " + after, false);
        });
    }

    private CompletionStage<List<PeerState>> look(Set<Endpoint> places) {
        Map<Endpoint, Duration> asked = new LinkedHashMap<>();
        places.forEach(place -> asked.put(place, probeDeadline));
        return client.probe(asked).thenApply(seen -> List.copyOf(seen.values()));
    }

    private static String describe(List<PeerState> seen) {
        return seen.stream().map(PeerState::describe).distinct().collect(Collectors.joining("; "));
    }
}
