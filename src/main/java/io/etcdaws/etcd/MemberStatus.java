package io.etcdaws.etcd;

import io.etcdaws.model.ClusterId;
import io.etcdaws.model.Database;
import io.etcdaws.model.MemberId;
import io.etcdaws.model.PeerState;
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
        Database database,
        String version) {
    boolean confirms(PeerState.Serving before) {
        return cluster.equals(before.cluster())
                && self.equals(before.self())
                && leader.equals(before.leader())
                && term == before.term()
                && version.equals(before.version());
    }
}
