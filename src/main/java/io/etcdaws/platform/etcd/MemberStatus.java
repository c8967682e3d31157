package io.etcdaws.platform.etcd;

import io.etcdaws.model.PeerState;
import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.model.etcd.DatabaseStatus;
import io.etcdaws.model.etcd.MemberId;
import java.util.Optional;

/** What a member reports about itself. Raft term, applied raft index and revision are 0 if unknown. */
public record MemberStatus(
        ClusterId cluster,
        MemberId self,
        Optional<MemberId> leader,
        boolean learner,
        long term,
        long index,
        long revision,
        DatabaseStatus database,
        String version) {
    public boolean confirms(PeerState.Serving before) {
        return cluster.equals(before.cluster())
                && self.equals(before.self())
                && leader.equals(before.leader())
                && term == before.position().term()
                && version.equals(before.versions().server());
    }
}
