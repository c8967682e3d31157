package io.etcdaws.model.check;

import io.etcdaws.model.advice.Problem;

/**
 * The result of a check that guards data, the quorum, a stop of etcd, or an "ok". A check that could not run has neither passed nor failed,
 * and a rule decides what follows from that.
 *
 * @param <F> what a failed check has found
 */
public sealed interface SafetyCheckResult<F> {
    /** The check ran, and found nothing wrong. */
    record Passed<F>() implements SafetyCheckResult<F> {}

    /** The check ran, and has evidence that something is wrong. */
    record Failed<F>(F finding) implements SafetyCheckResult<F> {}

    /** The check gave no answer, so nothing is known about its subject. */
    record CouldNotRun<F>(Problem cause) implements SafetyCheckResult<F> {}
}
