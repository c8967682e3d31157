package io.etcdaws.membership.rules.comparison;

import io.etcdaws.membership.rules.decision.DecisionReason;
import io.etcdaws.membership.rules.decision.Intervention;
import io.etcdaws.membership.rules.decision.Rule;
import io.etcdaws.model.ClusterView;
import io.etcdaws.model.etcd.DatabaseStatus;
import io.etcdaws.model.etcd.MemberId;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;

/**
 * The voters on which the end of etcd's alarm CORRUPT depends (rule {@code end-corrupt-alarm}). etcd never ends it by itself, not even after the member has gone.
 *
 * @param voters all voters that this node has seen while the alarm was raised
 */
public record CorruptAlarmVoters(Set<MemberId> voters) {
    public static final CorruptAlarmVoters NONE = new CorruptAlarmVoters(Set.of());

    /** The member id that etcd's alarm names if etcd cannot tell which member differs. */
    private static final MemberId NOBODY = new MemberId(0);

    public CorruptAlarmVoters {
        voters = Set.copyOf(voters);
    }

    public static boolean isRaised(ClusterView view) {
        return view.members().stream().map(view::databaseOf).anyMatch(DatabaseStatus::corrupt);
    }

    public CorruptAlarmVoters observed(ClusterView view) {
        Set<MemberId> all = new HashSet<>(voters);
        all.addAll(ComparisonFindings.ids(view.voters()));
        return isRaised(view) ? new CorruptAlarmVoters(all) : NONE;
    }

    /**
     * Ends the alarm if the damaged member has gone, and the others agree.
     *
     * @param named the members that etcd's alarms name. Its periodic check names a sound follower if the leader is the damaged one
     */
    public Optional<Intervention> end(Set<MemberId> named, ClusterView view, MemberDataComparison comparison) {
        boolean namedHaveGone = named.stream()
                .allMatch(id -> !id.equals(NOBODY) && view.find(id).isEmpty());
        boolean anotherHasGone = voters.stream().anyMatch(id -> view.find(id).isEmpty())
                && comparison.majority().size() == view.voters().size();
        if (named.isEmpty() || !comparison.isUnanimous() || !(namedHaveGone || anotherHasGone)) {
            return Optional.empty();
        }
        return Optional.of(new Intervention(
                "disarm",
                "disarm the CORRUPT alarm",
                view.members(),
                new DecisionReason(
                        Rule.END_CORRUPT_ALARM,
                        "the damaged member has been removed, and the others have the same data",
                        comparison.evidence())));
    }
}
