package io.etcdaws.membership.rules.change;

import io.etcdaws.model.ClusterView;
import io.etcdaws.model.PeerState;
import io.etcdaws.model.etcd.Member;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Finds the members that may serve only after the next entry of the log.
 *
 * <p>A starting member must announce itself through the log. Since 3.6, etcd refuses that with "too many requests" while the member has more than
 * 5,000 entries left to apply. It counts the leader's snapshot as applied only with the next entry, which never comes in an idle cluster.
 */
public final class StalledMemberRules {
    private static final long MOST_UNAPPLIED_ENTRIES = 5_000;

    private StalledMemberRules() {}

    /** Returns the members that have data and do not serve, although their cluster has quorum, and a log that is long enough for this fault. */
    public static List<Member> find(ClusterView view) {
        boolean hasLongLog = view.voters().stream()
                .anyMatch(voter -> view.stateOf(voter) instanceof PeerState.Serving serving
                        && serving.healthy()
                        && serving.position().index() > MOST_UNAPPLIED_ENTRIES);
        return view.members().stream()
                .filter(member -> hasLongLog
                        && view.stateOf(member) instanceof PeerState.HoldsData waiting
                        && waiting.cluster().equals(view.id()))
                .toList();
    }

    /** Returns the voter that is asked to add the entry: the leader, or else another healthy one. */
    public static Optional<Member> voterToAsk(ClusterView view) {
        return view.voters().stream().filter(view::healthy).min(Comparator.comparing(voter -> !view.leads(voter)));
    }
}
