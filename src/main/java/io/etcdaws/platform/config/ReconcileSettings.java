package io.etcdaws.platform.config;

import java.time.Duration;

/**
 * The timing of rounds.
 *
 * @param timeout when a one-shot run times out; in periodic mode, how long the node checks often before its first
 *     start
 * @param interval the pause between two rounds in periodic mode
 * @param lookUpMaxAge how long an answer of EC2 is reused
 * @param pollDelay the first pause while waiting; it grows up to {@code pollDelayMax}
 * @param refusalDelay the first pause after a temporary refusal by etcd; it grows up to {@code refusalDelayMax}
 * @param refusals how many refusals in a row end a one-shot run
 */
public record ReconcileSettings(
        Mode mode,
        Duration timeout,
        Duration interval,
        Duration lookUpMaxAge,
        Duration pollDelay,
        Duration pollDelayMax,
        Duration refusalDelay,
        Duration refusalDelayMax,
        int refusals) {
    public enum Mode {
        /** Act until etcd may start. */
        ONCE,
        /** Only show the decision. */
        PLAN,
        /** Act until stopped. */
        PERIODIC
    }

    ReconcileSettings in(Mode other) {
        return new ReconcileSettings(
                other,
                timeout,
                interval,
                lookUpMaxAge,
                pollDelay,
                pollDelayMax,
                refusalDelay,
                refusalDelayMax,
                refusals);
    }
}
