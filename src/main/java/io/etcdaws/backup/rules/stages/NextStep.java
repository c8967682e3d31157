package io.etcdaws.backup.rules.stages;

import io.etcdaws.model.advice.Problem;

/** Says what a restore does next. {@link Course} decides. */
public sealed interface NextStep {
    /** The restore makes a new plan. */
    record Begin() implements NextStep {}

    /** The restore continues with the data of an interrupted run. That data is either in place or only prepared. */
    record Resume(RestoreRecord record, boolean placed) implements NextStep {}

    /** The restore waits, and observes the group again. {@code what} is the text that follows "waiting for". */
    record Wait(String what) implements NextStep {}

    /** The restore writes the group's tag again, and then waits. */
    record ClaimAgain(Claim claim, Wait then) implements NextStep {}

    /** The restore puts its data in place, so that etcd starts with it. */
    record Place() implements NextStep {}

    /** The restore stores this record, undoes its changes, and fails. */
    record Cancel(RestoreRecord record, Problem why) implements NextStep {}

    /** The restore fails, and leaves everything as it is. */
    record Refuse(Problem why) implements NextStep {}
}
