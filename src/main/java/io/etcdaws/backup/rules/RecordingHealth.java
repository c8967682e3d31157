package io.etcdaws.backup.rules;

import io.etcdaws.model.ObservationText;
import io.etcdaws.model.advice.EtcdAwsCommand;
import io.etcdaws.model.advice.ExternalCommand;
import io.etcdaws.model.advice.Fix;
import io.etcdaws.model.check.Finding;
import io.etcdaws.model.check.Finding.Kind;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * How far the backup of a cluster is behind, and what can be restored from it.
 *
 * @param interval how often the changes should be saved
 * @param behind how long the cluster has had a change that the store lacks; empty without a fresh revision from a member
 * @param restorable empty until the store has been read
 */
public record RecordingHealth(
        Duration interval,
        Optional<Duration> behind,
        Optional<RecorderState.Failure> failure,
        Optional<RestorableRanges> restorable) {
    /** The recorder reports every 2 s, unless it waits. */
    public static final Duration UNTIL_STALE = Duration.ofSeconds(10);

    /** Covers a takeover, and a few failed requests. */
    private static final Duration PATIENCE = Duration.ofMinutes(1);

    /** The age of a change that a working recorder has not counted yet. */
    private static final Duration JUST_NOW = Duration.ofSeconds(1);

    /** From the recorder's last report, which is that old. */
    public static RecordingHealth of(
            Duration interval, RecorderState state, Duration age, Optional<RestorableRanges> restorable) {
        if (age.compareTo(UNTIL_STALE) <= 0) {
            // Other nodes record while this member does not answer, so that alone is no failure.
            boolean isKnown = state.revisionAge().compareTo(UNTIL_STALE) < 0
                    || (state.failure().isPresent() && !state.behind().isZero());
            return new RecordingHealth(
                    interval, isKnown ? Optional.of(state.behind()) : Optional.empty(), state.failure(), restorable);
        }
        RecorderState.Failure failure = state.failure()
                .map(it -> new RecorderState.Failure(it.reason(), it.lasting().plus(age)))
                .orElse(new RecorderState.Failure("the store or etcd does not answer the recorder", age));
        return new RecordingHealth(interval, Optional.of(state.behind().plus(age)), Optional.of(failure), restorable);
    }

    /**
     * Corrects this with the revision that a member has just told, if any. The backup is only current if it has that revision. Without
     * a recorder's figure, the first change that the store lacks is at most as old as the last one that it has.
     */
    public RecordingHealth comparedWith(OptionalLong ofMember, Instant now) {
        Optional<RestorableRanges.Span> last = restorable.flatMap(RestorableRanges::last);
        Optional<Duration> corrected = behind.filter(it -> !it.isZero());
        if (corrected.isEmpty() && ofMember.isPresent() && last.isPresent()) {
            Duration atMost = Duration.between(last.get().to(), now);
            Duration waiting = behind.isPresent() || atMost.compareTo(JUST_NOW) < 0 ? JUST_NOW : atMost;
            corrected = Optional.of(last.get().lastRevision() < ofMember.getAsLong() ? waiting : Duration.ZERO);
        }
        return new RecordingHealth(interval, corrected, failure, restorable);
    }

    /** What an operator should do about it, if anything. */
    public Optional<Finding> condition() {
        Duration limit = PATIENCE.plus(interval);
        boolean late = behind.filter(it -> it.compareTo(limit) > 0).isPresent();
        boolean failing =
                failure.filter(it -> it.lasting().compareTo(PATIENCE) > 0).isPresent();
        if (late || failing) {
            String what = late
                    ? "the backup of the changes is more than " + ObservationText.duration(limit) + " behind"
                    : "this node cannot record the changes";
            return Optional.of(new Finding(
                    Kind.RECORDING_BEHIND,
                    what + failure.map(it -> ": " + it.reason()).orElse(""),
                    failure.isPresent()
                            ? Fix.of("correct this. The recording then catches up by itself")
                            : Fix.of("look for the reason on each node", ExternalCommand.LOG_OF_PERIODIC_MODE)
                                    .at(Fix.Machine.EACH)));
        }
        return restorable
                .filter(RestorableRanges::endsInGap)
                .flatMap(RestorableRanges::last)
                .map(span -> new Finding(
                        Kind.RECORDING_GAP,
                        "the recorded changes have a gap, so nothing after revision " + span.lastRevision()
                                + " can be restored until there is a new snapshot",
                        Fix.of("save a snapshot", EtcdAwsCommand.SAVE_SNAPSHOT)));
    }

    /** One line for people. */
    public String summary() {
        return restorable.map(RestorableRanges::toString).orElse("the store has not been read yet")
                + behind.map(it -> it.isZero()
                                ? "; no change is waiting"
                                : "; " + ObservationText.duration(it) + " behind")
                        .orElse("");
    }
}
