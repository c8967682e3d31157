package io.etcdaws.model;

import io.etcdaws.model.etcd.Member;
import io.etcdaws.model.etcd.MemberId;
import io.etcdaws.model.etcd.PeerUrl;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/** A change of the membership. */
public sealed interface MembershipChange {
    /** The kinds of change. Their names are released, in metrics and audit records. */
    enum Kind {
        ADD("add"),
        REMOVE("remove"),
        PROMOTE("promote"),
        UPDATE("update");

        private final String label;

        Kind(String label) {
            this.label = label;
        }

        @Override
        public String toString() {
            return label;
        }
    }

    Kind kind();

    /** The member that is changed; empty for a new one, which has no id yet. */
    Optional<MemberId> changedMember();

    default boolean givesVote() {
        return switch (this) {
            case Add(var _, var learner) -> !learner;
            case Promote _ -> true;
            case Remove _, Update _ -> false;
        };
    }

    /** Whether a member list shows this change. */
    boolean isInEffect(List<Member> members);

    /** Adds a member that has not started yet. */
    record Add(PeerUrl peerUrl, boolean learner) implements MembershipChange {
        @Override
        public Kind kind() {
            return Kind.ADD;
        }

        @Override
        public Optional<MemberId> changedMember() {
            return Optional.empty();
        }

        @Override
        public String toString() {
            return "add " + peerUrl + " as a " + (learner ? "learner" : "voter");
        }

        @Override
        public boolean isInEffect(List<Member> members) {
            return members.stream().anyMatch(it -> it.peerUrlTexts().contains(peerUrl.text()));
        }
    }

    /**
     * Removes a member. Its data must not be used again.
     *
     * @param mayBeIsolated whether the member may still serve, and only this node cannot reach it
     */
    record Remove(Member member, boolean mayBeIsolated) implements MembershipChange {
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
        public Kind kind() {
            return Kind.REMOVE;
        }

        @Override
        public Optional<MemberId> changedMember() {
            return Optional.of(member.id());
        }

        @Override
        public String toString() {
            return "remove " + member;
        }

        @Override
        public boolean isInEffect(List<Member> members) {
            return members.stream().noneMatch(it -> it.id().equals(member.id()));
        }
    }

    /** Makes a learner a voter. */
    record Promote(Member member) implements MembershipChange {
        @Override
        public Kind kind() {
            return Kind.PROMOTE;
        }

        @Override
        public Optional<MemberId> changedMember() {
            return Optional.of(member.id());
        }

        @Override
        public String toString() {
            return "promote " + member;
        }

        @Override
        public boolean isInEffect(List<Member> members) {
            return members.stream().anyMatch(it -> it.id().equals(member.id()) && it.voter());
        }
    }

    /**
     * Changes the peer URL of a voter. Never of a learner, because etcd would make it a voter (up to 3.5.30 and
     * 3.6.11).
     */
    record Update(Member member, PeerUrl peerUrl) implements MembershipChange {
        @Override
        public Kind kind() {
            return Kind.UPDATE;
        }

        @Override
        public Optional<MemberId> changedMember() {
            return Optional.of(member.id());
        }

        @Override
        public String toString() {
            return "change the peer URL of " + member + " to " + peerUrl;
        }

        @Override
        public boolean isInEffect(List<Member> members) {
            return members.stream()
                    .anyMatch(it ->
                            it.id().equals(member.id()) && it.peerUrlTexts().equals(List.of(peerUrl.text())));
        }
    }
}
