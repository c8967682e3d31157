package io.etcdaws.membership.rules.change;

import io.etcdaws.model.ClusterView;
import io.etcdaws.model.DecisionPolicy;
import io.etcdaws.model.FoundClusters;
import io.etcdaws.model.etcd.Member;
import io.etcdaws.model.etcd.MemberId;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Tells a member that stays unhealthy from one that has stalled. Only rounds with quorum count, because no member is healthy without one.
 *
 * @param failures of the members that were unhealthy in the last round
 */
public record UnhealthyMembers(Map<MemberId, Failures> failures) {
    public static final UnhealthyMembers NONE = new UnhealthyMembers(Map.of());

    /** The time alone is not enough, because a machine that stalls makes no rounds meanwhile. */
    private static final int FEWEST_ROUNDS = 3;

    /** Consecutive rounds in which a member was unhealthy. */
    public record Failures(Instant first, Instant last, int rounds) {
        private boolean haveLasted(Duration time) {
            return rounds >= FEWEST_ROUNDS && Duration.between(first, last).compareTo(time) >= 0;
        }
    }

    public UnhealthyMembers {
        failures = Map.copyOf(failures);
    }

    /** Adds a round. */
    public UnhealthyMembers after(FoundClusters found, Instant now) {
        Map<MemberId, Failures> next = new HashMap<>();
        found.withQuorum().ifPresent(view -> {
            for (Member member : view.members()) {
                if (!works(member, view)) {
                    Failures before = failures.getOrDefault(member.id(), new Failures(now, now, 0));
                    next.put(member.id(), new Failures(before.first(), now, before.rounds() + 1));
                }
            }
        });
        return new UnhealthyMembers(next);
    }

    private static boolean works(Member member, ClusterView view) {
        return member.voter()
                ? view.healthy(member)
                : view.hasCaughtUp(member) || LearnerRules.receivesSnapshot(member, view);
    }

    /** Returns the members that are unhealthy, but not yet for long enough to act on it. */
    public Set<MemberId> brieflyUnhealthy(DecisionPolicy policy) {
        return failures.entrySet().stream()
                .filter(it -> !it.getValue().haveLasted(policy.removeAfter()))
                .map(Map.Entry::getKey)
                .collect(Collectors.toSet());
    }
}
