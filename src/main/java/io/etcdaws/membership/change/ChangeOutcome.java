package io.etcdaws.membership.change;

import io.etcdaws.model.etcd.Member;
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

    /** Describes for people what happened. */
    String detail();

    /** Returns whether a retry fails until somebody changes something. */
    default boolean permanent() {
        return false;
    }

    /** The change is in effect, made by this call or by somebody else. The member list {@code after} includes the change. */
    record Changed(List<Member> after, String detail) implements ChangeOutcome {
        public Changed {
            after = List.copyOf(after);
        }

        @Override
        public Kind kind() {
            return Kind.CHANGED;
        }
    }

    /** The change was not made, and will not happen by itself. The detail says who refused it and why. */
    record Refused(String detail, boolean permanent) implements ChangeOutcome {
        @Override
        public Kind kind() {
            return Kind.REFUSED;
        }
    }

    /** etcd has refused a learner, because it has as many as it accepts. The rules decide what follows. */
    record NoRoomForLearner(String detail) implements ChangeOutcome {
        @Override
        public Kind kind() {
            return Kind.REFUSED;
        }
    }

    /** Another node holds the lock, so nothing was tried. The lock expires if that node has crashed. */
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

    /** The members are no longer the ones that the change was decided on, so nothing was changed. */
    record Overtaken() implements ChangeOutcome {

        @Override
        public Kind kind() {
            return Kind.OVERTAKEN;
        }

        @Override
        public String detail() {
            return "the members changed in the meantime";
        }
    }

    /** It is unknown whether the change was made, or still will be. */
    record Uncertain(String detail) implements ChangeOutcome {
        @Override
        public Kind kind() {
            return Kind.UNCERTAIN;
        }
    }
}
