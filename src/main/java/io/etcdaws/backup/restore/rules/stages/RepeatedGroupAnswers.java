package io.etcdaws.backup.restore.rules.stages;

import java.time.Duration;

/**
 * Counts the equal answers in a row that a restore has received about the group. A single answer of AWS may be old or incomplete. {@code since} and
 * {@code waited} say how long the restore had waited at the first and at the last of these answers.
 */
public record RepeatedGroupAnswers(RestoringNodeRules.Start start, int count, Duration since, Duration waited) {
    /** An answer of AWS is assumed to be no older than this. */
    public static final Duration TIME_TO_SEE_TAG = Duration.ofSeconds(5);

    public static RepeatedGroupAnswers first(RestoringNodeRules.Start start, Duration waited) {
        return new RepeatedGroupAnswers(start, 1, waited, waited);
    }

    public RepeatedGroupAnswers then(RestoringNodeRules.Start next, Duration now) {
        return next.equals(start) ? new RepeatedGroupAnswers(start, count + 1, since, now) : first(next, now);
    }

    boolean mayBeOld() {
        return waited.minus(since).compareTo(TIME_TO_SEE_TAG) <= 0;
    }
}
