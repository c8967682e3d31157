package io.etcdaws.membership.rules.change;

import io.etcdaws.model.ClusterView;
import io.etcdaws.model.etcd.Member;
import io.etcdaws.model.etcd.MemberId;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Chooses who leads after a leader that leaves or restarts. Each change of leader can drop writes. When all members are replaced or
 * restarted in turn, the one whose etcd has started last has had its turn, and can stay the leader.
 */
public final class NextLeaderSelection {

    private NextLeaderSelection() {}

    public static List<Member> candidates(ClusterView view) {
        return view.voters().stream()
                .filter(voter -> !view.leads(voter) && view.isReachable(voter) && view.hasCaughtUp(voter))
                .toList();
    }

    /** Returns the candidate whose etcd started last, or empty if no candidate has told when its etcd started. */
    public static Optional<Member> choose(ClusterView view, Map<MemberId, Instant> started) {
        return candidates(view).stream()
                .filter(voter -> started.containsKey(voter.id()))
                .max(Comparator.comparing(voter -> started.getOrDefault(voter.id(), Instant.MIN)));
    }
}
