package io.etcdaws.etcd;

import io.etcdaws.membership.Member;
import java.util.List;

/** How a change of the membership, or of the leader, ended. */
public sealed interface ChangeOutcome {
    /** The outcome in one word, for metrics and audit records. */
    enum Kind {
        CHANGED,
        REFUSED,
        LOCKED,
        OVERTAKEN,
        UNCERTAIN
    }

    Kind kind();

    /** What happened, for people. */
    String detail();

    /** Whether a retry fails until somebody changes something. */
    default boolean permanent() {
        return false;
    }

    /**
     * The change is in effect, made by this call or by somebody else.
     *
     * @param after the member list with the change
     */
    record Changed(List<Member> after, String detail) implements ChangeOutcome {
        public Changed {
            after = List.copyOf(after);
        }

        @Override
        public Kind kind() {
            return Kind.CHANGED;
        }
    }

    /**
     * The change was not made, and will not happen by itself.
     *
     * @param detail who refused it and why
     */
    record Refused(String detail, boolean permanent) implements ChangeOutcome {
        @Override
        public Kind kind() {
            return Kind.REFUSED;
        }
    }

    /**
     * Another node is changing the membership, so nothing was tried.
     *
     * @param holder the node that holds the lock; the lock expires if that node crashed
     */
    record Locked(String holder) implements ChangeOutcome {
        @Override
        public Kind kind() {
            return Kind.LOCKED;
        }

        @Override
        public String detail() {
            return holder + " is changing the members";
        }
    }

    /**
     * The members are no longer the ones that the change was decided on, so nothing was changed.
     *
     * @param now the current member list
     */
    record Overtaken(List<Member> now) implements ChangeOutcome {
        public Overtaken {
            now = List.copyOf(now);
        }

        @Override
        public Kind kind() {
            return Kind.OVERTAKEN;
        }

        @Override
        public String detail() {
            return "the members changed in the meantime";
        }
    }

    /**
     * It is unknown whether the change was made, or still will be.
     *
     * @param detail what happened
     */
    record Uncertain(String detail) implements ChangeOutcome {
        @Override
        public Kind kind() {
            return Kind.UNCERTAIN;
        }
    }
}
