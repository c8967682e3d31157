package io.etcdaws.membership.rules.decision;

import io.etcdaws.model.ClusterTag;
import io.etcdaws.model.ClusterView;
import io.etcdaws.model.MembershipChange;
import io.etcdaws.model.ObservationText;
import io.etcdaws.model.RecordChange;
import io.etcdaws.model.advice.Fix;
import io.etcdaws.model.advice.Problem;
import io.etcdaws.model.aws.InstanceId;
import io.etcdaws.model.aws.LifecycleTransition;
import io.etcdaws.model.etcd.InitialCluster;
import io.etcdaws.model.etcd.Member;
import java.util.Optional;

/**
 * What this node does next, as plain data with its reason. {@code DecisionExecutor} carries it out, and {@code DecisionJson} shows it.
 *
 * <p>{@code StartGate}, {@code PauseRules} and the executor name each kind, so a new one does not compile until they have decided about it.
 */
public sealed interface Decision {
    /** Returns the rule that decided, and why. */
    DecisionReason reason();

    /** Returns the decision in a few words, such as {@code remove i-0123456789abcdef0}. */
    String summary();

    /** Returns whether the decision changes something now, as most do. */
    default Progress progress() {
        return Progress.ACTS;
    }

    /** Returns what an operator can do so that another decision follows, or {@link Fix#NONE} if nothing helps. */
    default Fix fix() {
        return Fix.NONE;
    }

    /** Returns the reason for this decision, together with its fix. */
    default Problem problem() {
        return new Problem(reason().why(), fix());
    }

    /** Whether a decision changes something now. */
    enum Progress {
        ACTS,
        WAITS,
        REFUSES,
        NOTHING_TO_DO
    }

    /** Puts the peers file in place, or refuses to. Only such a decision can be carried out without a whole round. */
    sealed interface AboutPeersFile extends Decision {}

    /** A decision that changes nothing in this round. */
    sealed interface Waiting extends Decision {
        @Override
        default Progress progress() {
            return Progress.WAITS;
        }
    }

    /** What ends a wait. */
    enum Until {
        /** The wait ends with time: the same state must be seen for a while. */
        TIME_PASSES,
        /** The wait ends when AWS, other nodes or other members continue their work. */
        OTHERS_ACT,
        /** An operator may have to act. Continuing would risk data or quorum. */
        SAFE
    }

    /** Write the peers file. Then etcd can start. */
    record WritePeersFile(InitialCluster content, DecisionReason reason) implements AboutPeersFile {
        @Override
        public String summary() {
            return "write the peers file with "
                    + ObservationText.count(content.entries().size(), "member");
        }
    }

    /** Leave the peers file as it is. etcd can start. */
    record KeepPeersFile(DecisionReason reason) implements AboutPeersFile {
        @Override
        public String summary() {
            return "keep the peers file";
        }
    }

    /** Rename this node's old data, then observe again. */
    record SetAside(DecisionReason reason) implements Decision {
        @Override
        public String summary() {
            return "set the old data on this node aside";
        }
    }

    /** Stop the etcd that runs here with data that it must not use. Its next start decides about the data. */
    record StopEtcd(DecisionReason reason) implements Decision {
        @Override
        public String summary() {
            return "stop the etcd on this node";
        }
    }

    /** Change the membership, unless the cluster has changed since {@code basis}. Then observe again. */
    record ChangeMembership(MembershipChange change, ClusterView basis, DecisionReason reason) implements Decision {
        @Override
        public String summary() {
            return change.toString();
        }
    }

    /**
     * Compare the members' data. A later round decides about the new vote.
     *
     * @param possible whether enough voters have answered. If not, this round only waits
     */
    record CompareFirst(ChangeMembership vote, boolean possible) implements Waiting {

        public static final String WAITING_FOR = "a comparison of the members' data";

        @Override
        public DecisionReason reason() {
            return vote.reason();
        }

        @Override
        public String summary() {
            return possible
                    ? "compare the members' data before "
                            + (vote.change().givesVote() ? "a new vote" : "this node leaves")
                    : "wait until enough voters answer for " + WAITING_FOR;
        }
    }

    /** Nothing needs to change. The peers file should have this content for the next start of etcd. */
    record Converged(InitialCluster content, DecisionReason reason) implements AboutPeersFile {
        @Override
        public String summary() {
            return "no change needed";
        }

        @Override
        public Progress progress() {
            return Progress.NOTHING_TO_DO;
        }
    }

    /** Transfer the leadership from this node's member to another voter. */
    record TransferLeadership(Member to, ClusterView basis, DecisionReason reason) implements Decision {
        @Override
        public String summary() {
            return "transfer the leadership to " + to;
        }
    }

    /**
     * Record on the group which cluster it has.
     *
     * @param confirmingMark is written instead, if the tag has no room for this node's confirmation of its restore
     */
    record WriteTag(ClusterTag tag, Optional<RecordChange> confirmingMark, DecisionReason reason) implements Decision {
        public WriteTag(ClusterTag tag, DecisionReason reason) {
            this(tag, Optional.empty(), reason);
        }

        public RecordChange change() {
            return confirmingMark.orElseGet(() -> RecordChange.of(tag));
        }

        /** Returns whether the change says that this instance has no data that could start beside a restore. */
        public boolean confirmsRestoreFor(InstanceId instance) {
            return confirmingMark.isPresent()
                    || tag.restore()
                            .filter(it -> it.fenced().contains(instance))
                            .isPresent();
        }

        @Override
        public String summary() {
            if (confirmingMark.isPresent()) {
                return "confirm the restore of cluster " + tag.cluster() + " in this node's mark";
            }
            return tag.toString().equals(tag.cluster())
                    ? "tag the group with cluster " + tag
                    : "set the group's tag to \"" + tag + "\"";
        }
    }

    /** Complete the lifecycle action that holds this instance. */
    record CompleteLifecycle(LifecycleTransition transition, DecisionReason reason) implements Decision {
        @Override
        public String summary() {
            return switch (transition) {
                case LAUNCHING -> "report this instance as ready to the auto scaling group";
                case TERMINATING -> "let the auto scaling group " + nextStepOfGroup();
            };
        }

        private String nextStepOfGroup() {
            return switch (reason.rule()) {
                case ENTER_WARM_POOL -> "put this instance into its warm pool";
                case REPLACE_ROOT_VOLUME -> "replace the root volume of this instance";
                default -> "terminate this instance";
            };
        }
    }

    /** Extend the lifecycle action that holds this instance. */
    record HoldLifecycle(LifecycleTransition transition, String waitingFor, Fix fix, DecisionReason reason)
            implements Waiting {
        @Override
        public String summary() {
            return switch (transition) {
                case LAUNCHING -> "delay the launch of this instance and wait for " + waitingFor;
                case TERMINATING -> "extend the terminate hook and wait for " + waitingFor;
            };
        }
    }

    /** The membership must change, and it is the turn of the node of member {@code to}. */
    record WaitForOtherNode(MembershipChange change, Member to, DecisionReason reason) implements Waiting {
        @Override
        public String summary() {
            return "wait for " + to + " to " + change;
        }
    }

    /** Nothing can be done until {@code waitingFor} has happened; observe again. */
    record Wait(String waitingFor, Until until, Fix fix, DecisionReason reason) implements Waiting {
        /** Returns a wait that an operator may have to end, with a fix that has no command. */
        public static Wait untilSafe(String waitingFor, String fix, DecisionReason reason) {
            return untilSafe(waitingFor, Fix.of(fix), reason);
        }

        public static Wait untilSafe(String waitingFor, Fix fix, DecisionReason reason) {
            return new Wait(waitingFor, Until.SAFE, fix, reason);
        }

        public static Wait forOthers(String waitingFor, DecisionReason reason) {
            return new Wait(waitingFor, Until.OTHERS_ACT, Fix.NONE, reason);
        }

        /** Returns a wait for others, with a fix that an operator can use if they never act. */
        public static Wait forOthers(String waitingFor, Fix fix, DecisionReason reason) {
            return new Wait(waitingFor, Until.OTHERS_ACT, fix, reason);
        }

        public static Wait forTime(String waitingFor, DecisionReason reason) {
            return new Wait(waitingFor, Until.TIME_PASSES, Fix.NONE, reason);
        }

        @Override
        public String summary() {
            return "wait for " + waitingFor;
        }
    }

    /** To continue would risk data or quorum, and waiting does not help. */
    record Refuse(Fix fix, DecisionReason reason) implements AboutPeersFile {
        /** Creates a refusal with a fix that has no command. */
        public Refuse(String fix, DecisionReason reason) {
            this(Fix.of(fix), reason);
        }

        @Override
        public String summary() {
            return "stop and ask for an operator";
        }

        @Override
        public Progress progress() {
            return Progress.REFUSES;
        }
    }
}
