package io.etcdaws.membership.round;

import io.etcdaws.platform.ExitCode;
import io.etcdaws.platform.aws.AwsCallException;
import java.util.Optional;
import java.util.function.Function;

/** How an action has ended, which also ends its round. */
sealed interface ActionOutcome {
    <R> R fold(Function<GoOn, R> goOn, Function<RunResult, R> last);

    /** Why a round has ended. {@link RoundPacing} has a pause for each. */
    enum Ending {
        /** The members have changed. */
        PROGRESS,
        /** The old data has been set aside. */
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
        /** AWS has answered a call to the group. */
        GROUP_CALLED,
        /** Nothing can be done soon. */
        POSTPONED,
        /** The peers file is in place, and etcd may still be starting. */
        SETTLING,
        /** The peers file is in place, and nothing needs to change. */
        CONVERGED,
        FAILED;

        boolean isWait() {
            return this == WAITING || this == CONFLICT;
        }

        boolean settles() {
            return this == SETTLING || this == CONVERGED;
        }
    }

    /**
     * Another round follows.
     *
     * @param result for people
     * @param obstacle a line for the log, which is not repeated in each round
     */
    record GoOn(Ending ending, String result, Optional<String> obstacle) implements ActionOutcome {
        GoOn because(String why) {
            return new GoOn(ending, result, Optional.of(why));
        }

        @Override
        public <R> R fold(Function<GoOn, R> goOn, Function<RunResult, R> last) {
            return goOn.apply(this);
        }
    }

    /** One-shot mode ends with this result. In periodic mode, it is always a failure, and only ends the round. */
    record Last(RunResult result) implements ActionOutcome {
        @Override
        public <R> R fold(Function<GoOn, R> goOn, Function<RunResult, R> last) {
            return last.apply(result);
        }
    }

    static GoOn goOn(Ending ending, String result) {
        return new GoOn(ending, result, Optional.empty());
    }

    static GoOn waitFor(String what) {
        return goOn(Ending.WAITING, "waiting for " + what);
    }

    static ActionOutcome failed(ExitCode exitCode, String message) {
        return new Last(new RunResult(exitCode, message));
    }

    static ActionOutcome failed(AwsCallException failure) {
        return new Last(RunResult.of(failure));
    }
}
