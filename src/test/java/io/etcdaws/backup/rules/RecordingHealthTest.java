package io.etcdaws.backup.rules;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.Samples;
import io.etcdaws.model.check.Finding;
import io.etcdaws.model.etcd.ClusterId;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RecordingHealthTest {
    private static final Duration INTERVAL = Duration.ofSeconds(5);
    private static final RestorableRanges.Span SPAN =
            new RestorableRanges.Span(Samples.T0, Samples.T0.plusSeconds(60), 1, 50);

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            4  | 0  | 2  | 4  | ''
            65 | 0  | 2  | 65 | ''
            66 | 0  | 2  | 66 | the backup of the changes is more than 65 s behind
            4  | 0  | 30 | 34 | ''
            4  | 0  | 70 | 74 | the backup of the changes is more than 65 s behind: the store or etcd does not answer the recorder
            0  | 59 | 2  | 0  | ''
            0  | 61 | 2  | 0  | this node cannot record the changes: denied
            0  | 50 | 20 | 20 | this node cannot record the changes: denied
            """)
    void needsAttentionOnlyAfterAMinute(int behind, int failing, int age, int shown, String message) {
        Optional<RecorderState.Failure> failure = Optional.of(
                        new RecorderState.Failure("denied", Duration.ofSeconds(failing)))
                .filter(_ -> failing > 0);
        RecorderState state = report(behind, 0, failure);

        RecordingHealth health = RecordingHealth.of(INTERVAL, state, Duration.ofSeconds(age), Optional.empty());

        assertEquals(Optional.of(Duration.ofSeconds(shown)), health.behind());
        assertEquals(message, health.condition().map(Finding::message).orElse(""));
    }

    @Test
    void aGapNeedsAttentionUntilASnapshotEndsItAndIsShownAfterThat() {
        RecordingHealth open = new RecordingHealth(
                INTERVAL, Optional.empty(), Optional.empty(), Optional.of(new RestorableRanges(List.of(SPAN), true)));
        RecordingHealth ended = Samples.recording(Duration.ZERO);

        assertEquals(Optional.of(Finding.Kind.RECORDING_GAP), open.condition().map(Finding::kind));
        assertEquals(Optional.empty(), ended.condition());
        assertTrue(ended.summary().contains("after a gap"), ended.summary());
    }

    private static RecorderState report(int behind, int revisionAge, Optional<RecorderState.Failure> failure) {
        return new RecorderState(
                new ClusterId(1),
                new ClusterId(1),
                true,
                Optional.empty(),
                Duration.ofSeconds(behind),
                Duration.ofSeconds(revisionAge),
                failure,
                Optional.empty());
    }

    @ParameterizedTest
    @CsvSource({"0, 9, 0", "0, 10,", "3, 3600,"})
    void aRecorderWithoutAFreshRevisionDoesNotKnowHowFarItIsBehind(int behind, int revisionAge, @Nullable Long shown) {
        RecordingHealth health = RecordingHealth.of(
                INTERVAL, report(behind, revisionAge, Optional.empty()), Duration.ZERO, Optional.empty());

        assertEquals(seconds(shown), health.behind());
        assertEquals(Optional.empty(), health.condition());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            # the recorder says | the member's revision | behind
                                | 50                    | 0
                                | 51                    | 3600
                                |                       |
            0                   | 50                    | 0
            0                   | 51                    | 1
            0                   |                       |
            4                   | 51                    | 4
            4                   |                       | 4
            """)
    void theBackupIsOnlyCurrentIfItHasTheRevisionThatAMemberHasJustTold(
            @Nullable Long told, @Nullable Long ofMember, @Nullable Long behind) {
        RecordingHealth health = new RecordingHealth(
                        INTERVAL,
                        seconds(told),
                        Optional.empty(),
                        Optional.of(new RestorableRanges(List.of(SPAN), false)))
                .comparedWith(
                        ofMember == null ? OptionalLong.empty() : OptionalLong.of(ofMember),
                        SPAN.to().plusSeconds(3600));

        assertEquals(seconds(behind), health.behind());
    }

    private static Optional<Duration> seconds(@Nullable Long number) {
        return Optional.ofNullable(number).map(Duration::ofSeconds);
    }
}
