package io.etcdaws.membership.round;

import io.etcdaws.model.time.Backoff;
import io.etcdaws.model.time.MonotonicTime;
import io.etcdaws.platform.config.ReconcileSettings;
import java.time.Duration;
import java.util.function.UnaryOperator;

/**
 * Chooses the pauses between rounds. They are short while etcd waits for its peers file, and grow to the regular interval afterwards. After failures
 * they grow up to four intervals.
 */
final class RoundPacing {
    /** No pause is longer than this while the backup waits for the first observation. */
    static final Duration UNTIL_BACKUP_BEGINS = Duration.ofSeconds(10);

    /** A terminating node looks this often whether its member works at times. Such a vote can still save the quorum. */
    static final Duration WHILE_OWN_MEMBER_IS_DOWN = Duration.ofSeconds(5);

    private static final Duration FIRST_AFTER_FAILURE = Duration.ofSeconds(2);

    private static final int INTERVALS_AFTER_FAILURES = 4;

    private final ReconcileSettings settings;
    private final UnaryOperator<Duration> jitter;
    private final MonotonicTime impatientUntil;
    private final Pauses waiting;
    private final Pauses settling;
    private final Pauses refusals;
    private final Pauses failures;

    /** {@code jitter} varies the interval, so that not all nodes call AWS at once. */
    RoundPacing(ReconcileSettings settings, UnaryOperator<Duration> jitter, MonotonicTime now) {
        this.settings = settings;
        this.jitter = jitter;
        this.impatientUntil = now.plus(settings.timeout());
        this.waiting = new Pauses(settings.pollDelay(), settings.pollDelayMax());
        this.settling = new Pauses(shorter(settings.pollDelayMax(), settings.interval()), settings.interval());
        this.refusals = new Pauses(settings.refusalDelay(), settings.refusalDelayMax());
        Duration longest = settings.interval().multipliedBy(INTERVALS_AFTER_FAILURES);
        this.failures = new Pauses(shorter(FIRST_AFTER_FAILURE, longest), longest);
    }

    static Duration shorter(Duration one, Duration other) {
        return one.compareTo(other) < 0 ? one : other;
    }

    /** Returns the pause after a round. A node without a peers file continues soon, because etcd waits for it. */
    Duration after(ActionOutcome.Ending ending, boolean settled, MonotonicTime now) {
        return switch (ending) {
            case PROGRESS -> afterProgress();
            case DATA_SET_ASIDE, SKIPPED -> Duration.ZERO;
            case START_PENDING -> waiting.next();
            case WAITING -> whileWaiting(settled, now);
            case CONFLICT -> settled ? refusals.next() : waiting.next();
            case REFUSED, NO_ROOM_FOR_LEARNER -> refusals.next();
            case GROUP_CALLED, TAG_REFUSED -> settled ? regular() : waiting.next();
            case POSTPONED, CONVERGED -> regular();
            case SETTLING -> settling();
            case FAILED -> jitter.apply(failures.next());
        };
    }

    private Duration afterProgress() {
        waiting.startAgain();
        refusals.startAgain();
        failures.startAgain();
        return Duration.ZERO;
    }

    private Duration regular() {
        failures.startAgain();
        return jitter.apply(settings.interval());
    }

    private Duration settling() {
        failures.startAgain();
        return jitter.apply(settling.next());
    }

    private Duration whileWaiting(boolean settled, MonotonicTime now) {
        boolean patient =
                settings.mode() == ReconcileSettings.Mode.PERIODIC && (settled || now.isAfter(impatientUntil));
        if (patient) {
            return settled ? settling() : regular();
        }
        failures.startAgain();
        return waiting.next();
    }

    private static final class Pauses {
        private final Backoff backoff;
        private Duration next;

        Pauses(Duration first, Duration longest) {
            this.backoff = Backoff.growingByHalf(first, longest);
            this.next = first;
        }

        Duration next() {
            Duration now = next;
            next = backoff.next(now);
            return now;
        }

        void startAgain() {
            next = backoff.first();
        }
    }
}
