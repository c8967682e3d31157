package io.etcdaws.membership.round;

import io.etcdaws.platform.ExitCode;
import io.etcdaws.platform.aws.AwsCallException;
import java.util.Optional;

/** Says how an action has ended. The end of the action is also the end of its round. */
sealed interface ActionOutcome {
    /** Says why a round has ended. {@link RoundPacing} chooses the pause before the next round from it. */
    enum Ending {
        /** The members have changed. */
        PROGRESS,
        DATA_SET_ASIDE,
        /** etcd is about to start, so the next round follows soon. */
        START_PENDING,
        WAITING,
        /** Another node was faster, or the result of a change is unknown. */
        CONFLICT,
        /** etcd or AWS has refused the action for now. */
        REFUSED,
        /** etcd has as many learners as it accepts. */
        NO_ROOM_FOR_LEARNER,
        /** A change has failed that one-shot mode can do without. */
        SKIPPED,
        /** AWS has answered a call to the group. */
        GROUP_CALLED,
        /** AWS does not accept the tag, and the rules go on without it. */
        TAG_REFUSED,
        /** The action has failed, and an early retry would not help. */
        POSTPONED,
        /** The peers file is in place, and etcd may still be starting. */
        SETTLING,
        /** The peers file is in place, and nothing needs to change. */
        CONVERGED,
        FAILED;

        boolean settles() {
            return this == SETTLING || this == CONVERGED;
        }
    }

    /**
     * Another round follows.
     *
     * @param result describes the outcome for operators
     * @param obstacle is logged once, and not again in each round
     * @param activity is named in the message of a timeout during the following pause
     */
    record GoOn(Ending ending, String result, Optional<String> obstacle, Optional<String> activity)
            implements ActionOutcome {
        GoOn because(String why) {
            return new GoOn(ending, result, Optional.of(why), activity);
        }

        GoOn waitingFor(String what) {
            return new GoOn(ending, result, obstacle, Optional.of("waiting for " + what));
        }
    }

    /** One-shot mode ends with this result. In periodic mode, it is always a failure, and only ends the round. */
    record Last(RunResult result) implements ActionOutcome {}

    static GoOn goOn(Ending ending, String result) {
        return new GoOn(ending, result, Optional.empty(), Optional.empty());
    }

    static GoOn waitFor(String what) {
        return waitFor(Ending.WAITING, what);
    }

    static GoOn waitFor(Ending ending, String what) {
        return goOn(ending, "waiting for " + what).waitingFor(what);
    }

    static ActionOutcome failed(ExitCode exitCode, String message) {
        return new Last(new RunResult(exitCode, message));
    }

    static ActionOutcome failed(AwsCallException failure) {
        return new Last(RunResult.of(failure));
    }
}
