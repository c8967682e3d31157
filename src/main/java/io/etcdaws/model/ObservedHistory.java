package io.etcdaws.model;

import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.model.etcd.MemberId;
import io.etcdaws.model.tag.OperatorPause;
import java.util.Map;
import java.util.Optional;

/**
 * The part of an {@link Observation} that also depends on earlier rounds. The observer owns it.
 *
 * @param members the record of each member
 * @param clusterSeen the first cluster whose members this process has seen in the group
 * @param pause the pause that is in effect
 */
public record ObservedHistory(
        GroupStability stability,
        Map<MemberId, MemberRecord> members,
        Optional<ClusterId> clusterSeen,
        Optional<OperatorPause> pause,
        PeriodicWaits waits) {
    public ObservedHistory {
        members = Map.copyOf(members);
    }

    public MemberRecord recordOf(MemberId member) {
        return members.getOrDefault(member, MemberRecord.NONE);
    }
}
