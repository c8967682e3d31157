package io.etcdaws.model;

import io.etcdaws.model.DataDirectory.Identity;
import io.etcdaws.model.etcd.MemberId;
import java.util.Set;

/**
 * Holds what limits the voters that can outvote a member.
 *
 * @param voters holds the voters at the last verdict about it. A later member has a copy of the leader's data, so it proves nothing about the leader
 * @param side holds the voters that have had this member's data in a dispute that is still undecided. They keep counting after they have left
 */
public record LastComparedVoters(Identity of, Set<MemberId> voters, Set<MemberId> side) {
    public LastComparedVoters(Identity of, Set<MemberId> voters) {
        this(of, voters, Set.of());
    }

    public LastComparedVoters {
        voters = Set.copyOf(voters);
        side = Set.copyOf(side);
    }
}
