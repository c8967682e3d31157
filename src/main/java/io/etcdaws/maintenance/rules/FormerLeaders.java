package io.etcdaws.maintenance.rules;

import io.etcdaws.model.ClusterView;
import io.etcdaws.model.Observation;
import io.etcdaws.model.ObservedCluster;
import io.etcdaws.model.etcd.MemberId;
import io.etcdaws.model.time.MonotonicTime;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Remembers when this node last saw each member lead. {@link SlowLeaderEvidence} never chooses a member that has led in the last hour, so the
 * leadership cannot move back and forth.
 */
public record FormerLeaders(Map<MemberId, MonotonicTime> ledAt) {
    public static final FormerLeaders NONE = new FormerLeaders(Map.of());

    private static final Duration REMEMBERED = Duration.ofHours(1);

    public FormerLeaders {
        ledAt = Map.copyOf(ledAt);
    }

    public FormerLeaders observed(Observation seen) {
        Map<MemberId, MonotonicTime> known = new HashMap<>(ledAt);
        known.keySet().removeIf(member -> !includes(member, seen));
        ObservedCluster.withQuorum(seen)
                .flatMap(ClusterView::leader)
                .ifPresent(leader -> known.put(leader, seen.now()));
        return new FormerLeaders(known);
    }

    boolean includes(MemberId member, Observation seen) {
        return Optional.ofNullable(ledAt.get(member))
                .filter(at -> !seen.hasPassed(REMEMBERED, at))
                .isPresent();
    }
}
