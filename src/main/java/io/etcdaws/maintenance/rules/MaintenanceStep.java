package io.etcdaws.maintenance.rules;

import io.etcdaws.model.ObservationText;
import io.etcdaws.model.etcd.DatabaseStatus;
import io.etcdaws.model.etcd.Member;

/**
 * A step that may take one member out of service for a moment. Only one member is away at a time, and the leader
 * transfers the leadership first. The text of a step is for people.
 */
public sealed interface MaintenanceStep {
    /** What the {@link DefragmentationRules} decide. */
    sealed interface OfDefragmentation extends MaintenanceStep {}

    /** What the {@link RollingRestartRules} decide. */
    sealed interface OfRestart extends MaintenanceStep {}

    /** A step of a defragmentation that changes something. */
    sealed interface Action extends OfDefragmentation {}

    /** A step of a restart that changes something. */
    sealed interface RestartAction extends OfRestart {}

    record Nothing() implements OfDefragmentation {
        @Override
        public String toString() {
            return "do nothing";
        }
    }

    /** There is something to do, but not now. */
    record Wait(String reason) implements OfDefragmentation, OfRestart {
        /** For an operator whose command cannot go on. */
        public String explanation() {
            return "cannot take a member out of service now: " + reason;
        }

        @Override
        public String toString() {
            return "wait, because " + reason;
        }
    }

    /** Another voter takes the leadership, so that the leader can be next. */
    record TransferLeadership(Member leader, Member to) implements Action, RestartAction {
        @Override
        public String toString() {
            return "transfer the leadership from " + leader + " to " + to;
        }
    }

    /** The member makes its database file smaller, and does not answer meanwhile. */
    record Defragment(Member member, DatabaseStatus database) implements Action {
        @Override
        public String toString() {
            return "defragment the database of " + member + ", in which " + ObservationText.size(database.free())
                    + " of " + ObservationText.size(database.size()) + " are free";
        }
    }

    /** etcd accepts writes again. */
    record EndAlarm() implements Action {
        @Override
        public String toString() {
            return "disarm the NOSPACE alarm, because the databases have space again";
        }
    }

    record RestartEtcd(Member member) implements RestartAction {
        @Override
        public String toString() {
            return "restart the etcd of " + member;
        }
    }
}
