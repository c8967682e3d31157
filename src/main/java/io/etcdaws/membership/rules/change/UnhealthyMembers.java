package io.etcdaws.membership.rules.change;

import io.etcdaws.model.ClusterView;
import io.etcdaws.model.DecisionPolicy;
import io.etcdaws.model.FoundClusters;
import io.etcdaws.model.etcd.Member;
import io.etcdaws.model.etcd.MemberId;
import io.etcdaws.model.time.MonotonicTime;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Tells a member that stays unhealthy from one that has stalled. A member stays unhealthy if one failure lasts, or if it fails again and again. Only
 * rounds with quorum count, because no member is healthy without one.
 *
 * @param failures holds the members that have not worked for {@code remove-after} since their last failure
 */
public record UnhealthyMembers(Map<MemberId, Failures> failures) {
    public static final UnhealthyMembers NONE = new UnhealthyMembers(Map.of());

    /** A failure must also last for this many rounds. Time alone is not enough, because this machine may have stalled and made no rounds. */
    private static final int FEWEST_ROUNDS = 3;

    /** Two failures are not enough, because they may have one cause, such as a short overload. */
    private static final int FEWEST_FAILURES = 3;

    /** Counts the consecutive rounds in which a member has worked, or has not. */
    public record Rounds(boolean worked, MonotonicTime first, MonotonicTime last, int count) {
        private Rounds then(boolean works, MonotonicTime now) {
            return works == worked ? new Rounds(works, first, now, count + 1) : new Rounds(works, now, now, 1);
        }

        private boolean span(Duration time) {
            return first.until(last).compareTo(time) >= 0;
        }
    }

    /** Counts how often one member has become unhealthy. {@code since} is when the first failure began. */
    public record Failures(MonotonicTime since, int count, Rounds latest) {
        private static Failures first(MonotonicTime now) {
            return new Failures(now, 1, new Rounds(false, now, now, 1));
        }

        private Failures then(boolean works, MonotonicTime now) {
            return new Failures(since, latest.worked() && !works ? count + 1 : count, latest.then(works, now));
        }

        private boolean areOver(Duration time) {
            return latest.worked() && latest.span(time);
        }

        private boolean areBrief(Duration time) {
            boolean lasts = latest.count() >= FEWEST_ROUNDS && latest.span(time);
            boolean repeats =
                    count >= FEWEST_FAILURES && since.until(latest.last()).compareTo(time) >= 0;
            return !latest.worked() && !lasts && !repeats;
        }
    }

    public UnhealthyMembers {
        failures = Map.copyOf(failures);
    }

    public UnhealthyMembers after(FoundClusters found, MonotonicTime now, DecisionPolicy policy) {
        Map<MemberId, Failures> next = new HashMap<>();
        found.withQuorum().ifPresent(view -> {
            for (Member member : view.members()) {
                Failures before = failures.get(member.id());
                boolean works = works(member, view);
                if (before != null) {
                    next.put(member.id(), before.then(works, now));
                } else if (!works) {
                    next.put(member.id(), Failures.first(now));
                }
            }
        });
        next.values().removeIf(it -> it.areOver(policy.membership().removeAfter()));
        return new UnhealthyMembers(next);
    }

    private static boolean works(Member member, ClusterView view) {
        return member.voter()
                ? view.healthy(member)
                : view.hasCaughtUp(member) || LearnerRules.receivesSnapshot(member, view);
    }

    public Set<MemberId> brieflyUnhealthy(DecisionPolicy policy) {
        return failures.entrySet().stream()
                .filter(it -> it.getValue().areBrief(policy.membership().removeAfter()))
                .map(Map.Entry::getKey)
                .collect(Collectors.toSet());
    }
}
