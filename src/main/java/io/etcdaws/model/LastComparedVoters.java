package io.etcdaws.model;

import io.etcdaws.model.DataDirectory.Identity;
import io.etcdaws.model.etcd.MemberId;
import java.util.Set;

/** The voters at the last verdict about a member. A later member has a copy of the leader's data, so it proves nothing about the leader. */
public record LastComparedVoters(Identity of, Set<MemberId> voters) {
    public LastComparedVoters {
        voters = Set.copyOf(voters);
    }
}
