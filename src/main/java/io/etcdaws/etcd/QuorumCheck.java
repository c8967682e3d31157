package io.etcdaws.etcd;

import io.etcdaws.membership.ClusterView;
import io.etcdaws.membership.Endpoint;
import io.etcdaws.membership.Member;
import io.etcdaws.membership.MemberId;
import io.etcdaws.membership.MembershipChange;
import io.etcdaws.membership.MembershipChange.Promote;
import io.etcdaws.membership.MembershipChange.Remove;
import io.etcdaws.membership.MembershipChange.Update;
import io.etcdaws.membership.PeerState;
import io.etcdaws.membership.PeerState.Rejected;
import io.etcdaws.membership.PeerState.Serving;
import io.etcdaws.membership.PeerState.Silent;
import java.time.Duration;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;

/**
 * Checks directly before a change that the cluster keeps its quorum, and that a removed member has not come back.
 * etcd's own check does not notice frozen or isolated members, in 3.5 for minutes.
 *
 * @param basis the cluster that the decision was based on
 * @param via the healthy voters; missing ones count as unhealthy
 */
record QuorumCheck(
        EtcdClient client, MembershipChange change, ClusterView basis, List<Endpoint> via, Duration deadline) {
    /** A member that is back answers at once. */
    private static final Duration FOR_THE_DEAD = Duration.ofMillis(500);

    /** Returns why the change must not be made; empty if it is safe. */
    CompletionStage<Optional<String>> objection() {
        return client.probe(asked()).thenApply(this::judge);
    }

    private Map<Endpoint, Duration> asked() {
        Map<Endpoint, Duration> asked = new LinkedHashMap<>();
        via.forEach(endpoint -> asked.put(endpoint, deadline));
        if (change instanceof Promote promote) {
            ClientUrls.of(promote.member(), via).forEach(endpoint -> asked.put(endpoint, deadline));
        }
        Duration brief = deadline.compareTo(FOR_THE_DEAD) < 0 ? deadline : FOR_THE_DEAD;
        removedAsDead()
                .ifPresent(
                        member -> ClientUrls.of(member, via).forEach(endpoint -> asked.putIfAbsent(endpoint, brief)));
        return asked;
    }

    /** The member to be removed, if it did not answer before. */
    private Optional<Member> removedAsDead() {
        return change instanceof Remove remove && !(basis.stateOf(remove.member()) instanceof Serving)
                ? Optional.of(remove.member())
                : Optional.empty();
    }

    private Optional<String> judge(Map<Endpoint, PeerState> states) {
        Set<MemberId> healthy = new HashSet<>();
        states.values().forEach(state -> {
            if (state instanceof Serving serving && serving.healthy() && isOfThisCluster(serving)) {
                healthy.add(serving.self());
            }
        });
        List<Member> lost = basis.voters().stream()
                .filter(voter -> basis.healthy(voter) && !isChanged(voter) && !healthy.contains(voter.id()))
                .toList();
        if (!lost.isEmpty()) {
            String who = lost.stream().map(Member::toString).collect(Collectors.joining(" and "));
            return Optional.of(who + " stopped answering before the change, so nothing was changed" + details(states));
        }
        Optional<Member> back = removedAsDead().filter(member -> isBack(member, states));
        if (back.isPresent()) {
            return Optional.of(back.get() + " answers again, so it was not removed");
        }
        return change.keepsQuorum(basis, healthy)
                ? Optional.empty()
                : Optional.of("too few healthy voters to " + change + ": the cluster could lose its quorum");
    }

    /** Another cluster with the same token may have the same member ids. */
    private boolean isOfThisCluster(Serving serving) {
        return serving.cluster().equals(basis.id());
    }

    private boolean isBack(Member member, Map<Endpoint, PeerState> states) {
        return states.values().stream()
                .anyMatch(state -> state instanceof Serving serving
                        && isOfThisCluster(serving)
                        && serving.self().equals(member.id()));
    }

    /** Whether this member is removed or moved, so that it does not count. */
    private boolean isChanged(Member member) {
        if (change instanceof Update update) {
            return update.member().id().equals(member.id());
        }
        return change instanceof Remove remove && remove.member().id().equals(member.id());
    }

    private static String details(Map<Endpoint, PeerState> states) {
        String details = states.values().stream()
                .map(QuorumCheck::detail)
                .flatMap(Optional::stream)
                .collect(Collectors.joining("; "));
        return details.isEmpty() ? "" : " (" + details + ")";
    }

    private static Optional<String> detail(PeerState state) {
        if (state instanceof Silent silent) {
            return Optional.of(silent.detail());
        }
        return state instanceof Rejected rejected ? Optional.of(rejected.detail()) : Optional.empty();
    }
}
