package io.etcdaws.backup.restore.rules.recovery;

import io.etcdaws.model.Observation;
import io.etcdaws.model.aws.Instance;
import io.etcdaws.model.aws.InstanceId;
import io.etcdaws.model.aws.InstanceSighting;
import io.etcdaws.model.etcd.Member;
import io.etcdaws.model.etcd.MemberId;
import java.util.Optional;

/**
 * Pairs a member with the instance that it runs on.
 *
 * @param instance the instance, or empty if it is not known. A member without a known instance never counts as lost
 */
public record MemberPlacement(MemberId member, boolean votes, Optional<InstanceId> instance) {
    public static MemberPlacement of(Member member, Observation seen) {
        return new MemberPlacement(
                member.id(),
                member.voter(),
                InstanceId.fromName(member.name())
                        .or(() -> seen.instanceOf(member).map(Instance::id))
                        .or(() -> seen.sightingOf(member).flatMap(InstanceSighting::instance)));
    }
}
