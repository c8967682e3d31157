package io.etcdaws.backup.restore.rules.stages;

import io.etcdaws.model.advice.Problem;

/** Says what a restore does next. {@link RestoreStateMachine} decides. */
public sealed interface RestoreStep {
    /** A step with which a command begins, before it has changed anything. */
    sealed interface First extends RestoreStep {}

    /** A step after this node has tagged the group, while the other nodes give up their data. */
    sealed interface Fencing extends RestoreStep {}

    /** The restore makes a new plan. */
    record Begin() implements First {}

    /** The restore continues with the data of an interrupted run. That data is either in place or only prepared. */
    record Resume(RestoreRecord record, boolean placed) implements First {}

    /** The restore waits, and observes the group again. {@code what} is the text that follows "waiting for". */
    record Wait(String what) implements First, Fencing {}

    /** The restore writes the group's tag again, and then waits. */
    record ClaimAgain(RestoreClaim claim, Wait then) implements Fencing {}

    /** The restore puts its data in place, so that etcd starts with it. */
    record Place() implements Fencing {}

    /** The restore stores this record, undoes its changes, and fails. */
    record Cancel(RestoreRecord record, Problem why) implements First, Fencing {}

    /** The restore fails, and leaves everything as it is. */
    record Refuse(Problem why) implements First, Fencing {}
}
