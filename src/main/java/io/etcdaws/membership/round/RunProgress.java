package io.etcdaws.membership.round;

import io.etcdaws.membership.rules.decision.Decision;
import java.time.Duration;
import java.util.Optional;

/**
 * Remembers what a run is waiting for, so that the message of a timeout can name it. The actors of a run write to it as they write to
 * the log. Only the actor that reports the timeout reads it, and no decision depends on it.
 */
final class RunProgress {
    private FirstDecisionBlocker blocker = FirstDecisionBlocker.DISK;
    private Optional<Decision> decision = Optional.empty();
    private String activity = "letting etcd start";

    /** Notes what a timeout blames if the run has not made a decision yet. */
    synchronized void waitingFor(FirstDecisionBlocker next) {
        blocker = blocker.followedBy(next);
    }

    synchronized void decided(Decision last) {
        decision = Optional.of(last);
    }

    /** Notes the words that follow "still" in the message of a timeout, if the run has made a decision. */
    synchronized void doing(String next) {
        activity = next;
    }

    synchronized RunResult timedOutAfter(Duration timeout) {
        return decision.map(last -> RunResult.timedOut(timeout, last, activity))
                .orElseGet(() -> RunResult.timedOutUndecided(timeout, blocker));
    }
}
