package io.etcdaws.backup.restore.rules.stages;

import io.etcdaws.model.advice.Problem;

/** Says what a restore does next. {@link RestoreStateMachine} decides. */
public sealed interface RestoreStep {
    /** The restore makes a new plan. */
    record Begin() implements RestoreStep {}

    /** The restore continues with the data of an interrupted run. That data is either in place or only prepared. */
    record Resume(RestoreRecord record, boolean placed) implements RestoreStep {}

    /** The restore waits, and observes the group again. {@code what} is the text that follows "waiting for". */
    record Wait(String what) implements RestoreStep {}

    /** The restore writes the group's tag again, and then waits. */
    record ClaimAgain(RestoreClaim claim, Wait then) implements RestoreStep {}

    /** The restore puts its data in place, so that etcd starts with it. */
    record Place() implements RestoreStep {}

    /** The restore stores this record, undoes its changes, and fails. */
    record Cancel(RestoreRecord record, Problem why) implements RestoreStep {}

    /** The restore fails, and leaves everything as it is. */
    record Refuse(Problem why) implements RestoreStep {}
}
