package io.etcdaws.membership;

import java.util.Optional;
import java.util.OptionalLong;

/** A change of the membership. */
public sealed interface MembershipChange {
    /** One word for metrics and audit records. */
    String kind();

    /** The member that is changed; empty for a new one, which has no id yet. */
    Optional<MemberId> changedMember();

    /** Adds a member that has not started yet. */
    record Add(PeerUrl peerUrl, boolean learner) implements MembershipChange {
        @Override
        public String kind() {
            return "add";
        }

        @Override
        public Optional<MemberId> changedMember() {
            return Optional.empty();
        }

        @Override
        public String toString() {
            return "add " + peerUrl + " as a " + (learner ? "learner" : "voter");
        }
    }

    /**
     * Removes a member. Its data must not be used again.
     *
     * @param mayBeCutOff whether the member may still serve, and only this node cannot reach it
     */
    record Remove(Member member, boolean mayBeCutOff) implements MembershipChange {
        public Remove(Member member) {
            this(member, false);
        }

        /**
         * Whether the member may still serve. The leader then hears from it ten times a second.
         *
         * @param before how many bytes the leader had received from it, if reported
         * @param after the same some heartbeats later
         */
        public boolean mayServe(OptionalLong before, OptionalLong after) {
            return before.isEmpty() || !after.equals(before);
        }

        @Override
        public String kind() {
            return "remove";
        }

        @Override
        public Optional<MemberId> changedMember() {
            return Optional.of(member.id());
        }

        @Override
        public String toString() {
            return "remove " + member;
        }
    }

    /** Makes a learner a voter. */
    record Promote(Member member) implements MembershipChange {
        @Override
        public String kind() {
            return "promote";
        }

        @Override
        public Optional<MemberId> changedMember() {
            return Optional.of(member.id());
        }

        @Override
        public String toString() {
            return "promote " + member;
        }
    }

    /**
     * Changes the peer URL of a voter. Never of a learner, because etcd would make it a voter (up to 3.5.30 and
     * 3.6.11).
     */
    record Update(Member member, PeerUrl peerUrl) implements MembershipChange {
        @Override
        public String kind() {
            return "update";
        }

        @Override
        public Optional<MemberId> changedMember() {
            return Optional.of(member.id());
        }

        @Override
        public String toString() {
            return "change the peer URL of " + member + " to " + peerUrl;
        }
    }
}
