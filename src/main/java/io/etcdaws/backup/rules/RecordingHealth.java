package io.etcdaws.backup.rules;

import io.etcdaws.model.Condition;
import io.etcdaws.model.Condition.Kind;
import io.etcdaws.model.Describe;
import io.etcdaws.model.advice.Fix;
import io.etcdaws.model.advice.OwnCommand;
import io.etcdaws.model.advice.ToolCommand;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * How far the backup of a cluster is behind, and what can be restored from it.
 *
 * @param interval how often the changes should be saved
 * @param behind how long the cluster has had a change that the store lacks; empty if no member tells
 * @param restorable empty until the store has been read
 */
public record RecordingHealth(
        Duration interval,
        Optional<Duration> behind,
        Optional<RecorderState.Failure> failure,
        Optional<Restorable> restorable) {
    /** The recorder reports every 2 s, unless it waits. */
    private static final Duration UNTIL_STALE = Duration.ofSeconds(10);

    /** Covers a takeover, and a few failed requests. */
    private static final Duration PATIENCE = Duration.ofMinutes(1);

    /** From the recorder's last report, which is that old. */
    public static RecordingHealth of(
            Duration interval, RecorderState state, Duration age, Optional<Restorable> restorable) {
        if (age.compareTo(UNTIL_STALE) <= 0) {
            return new RecordingHealth(interval, Optional.of(state.behind()), state.failure(), restorable);
        }
        RecorderState.Failure failure = state.failure()
                .map(it -> new RecorderState.Failure(it.reason(), it.lasting().plus(age)))
                .orElse(new RecorderState.Failure("the store or etcd does not answer the recorder", age));
        return new RecordingHealth(interval, Optional.of(state.behind().plus(age)), Optional.of(failure), restorable);
    }

    /** Without a recorder to ask. The first change that the store lacks is at most as old as the last one that it has. */
    public static RecordingHealth estimate(
            Duration interval, Restorable restorable, OptionalLong ofMember, Instant now) {
        Optional<Duration> behind = restorable
                .last()
                .filter(span -> ofMember.isPresent())
                .map(span ->
                        span.lastRevision() < ofMember.getAsLong() ? Duration.between(span.to(), now) : Duration.ZERO);
        return new RecordingHealth(interval, behind, Optional.empty(), Optional.of(restorable));
    }

    /** What an operator should do about it, if anything. */
    public Optional<Condition> condition() {
        Duration limit = PATIENCE.plus(interval);
        boolean late = behind.filter(it -> it.compareTo(limit) > 0).isPresent();
        boolean failing =
                failure.filter(it -> it.lasting().compareTo(PATIENCE) > 0).isPresent();
        if (late || failing) {
            String what = late
                    ? "the backup of the changes is more than " + Describe.duration(limit) + " behind"
                    : "this node cannot record the changes";
            return Optional.of(new Condition(
                    Kind.RECORDING_BEHIND,
                    what + failure.map(it -> ": " + it.reason()).orElse(""),
                    failure.isPresent()
                            ? Fix.of("correct this. The recording then catches up by itself")
                            : Fix.of("look for the reason on each node", ToolCommand.LOG_OF_PERIODIC_MODE)));
        }
        return restorable
                .filter(Restorable::endsInGap)
                .flatMap(Restorable::last)
                .map(span -> new Condition(
                        Kind.RECORDING_GAP,
                        "the recorded changes have a gap, so nothing after revision " + span.lastRevision()
                                + " can be restored until there is a new snapshot",
                        Fix.of("save a snapshot", OwnCommand.SAVE_SNAPSHOT)));
    }

    /** One line for people. */
    public String summary() {
        return restorable.map(Restorable::toString).orElse("the store has not been read yet")
                + behind.map(it -> it.isZero() ? "; no change is waiting" : "; " + Describe.duration(it) + " behind")
                        .orElse("");
    }
}
