package io.etcdaws.backup.rules.course;

import io.etcdaws.model.advice.Problem;

/** What a restore does next. {@link Course} decides. */
public sealed interface NextStep {
    /** Makes a new plan. */
    record Begin() implements NextStep {}

    /** Goes on with the data of an interrupted run, which is in place, or only prepared. */
    record Resume(RestoreRecord record, boolean placed) implements NextStep {}

    /** Looks at the group again. The text continues "waiting for". */
    record Wait(String what) implements NextStep {}

    /** Writes the group's tag again, and then waits. */
    record ClaimAgain(Claim claim, Wait then) implements NextStep {}

    /** Puts the restored data in place, so that etcd starts with it. */
    record Place() implements NextStep {}

    /** Stores this record, takes the restore back, and fails. */
    record Cancel(RestoreRecord record, Problem why) implements NextStep {}

    /** Fails, and leaves everything as it is. */
    record Refuse(Problem why) implements NextStep {}
}
