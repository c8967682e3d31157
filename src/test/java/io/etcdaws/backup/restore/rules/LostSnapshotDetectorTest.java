package io.etcdaws.backup.restore.rules;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.etcdaws.backup.rules.S3ObjectVersion;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LostSnapshotDetectorTest {

    private static Instant minute(int number) {
        return Instant.EPOCH.plusSeconds(60L * number);
    }

    private static S3ObjectVersion file(int written, int ended, boolean overwritten) {
        return new S3ObjectVersion("name", "id", minute(written), Optional.of(minute(ended)), overwritten, 1, "etag");
    }

    @ParameterizedTest
    @CsvSource({
        "pruned, 0, 1500, false, false",
        "overwritten, 0, 1500, true, true",
        "too young, 0, 100, false, true",
        "the newest, 59, 9000, false, true"
    })
    void onlyWhatPruningNeverDoesIsALoss(String why, int written, int ended, boolean overwritten, boolean lost) {
        assertEquals(
                lost,
                LostSnapshotDetector.began(
                                List.of(file(written, ended, overwritten)), List.of(minute(0), minute(30), minute(60)))
                        .isPresent(),
                why);
    }

    @Test
    void namesTheBeginningOfTheLastIncident() {
        assertEquals(
                Optional.of(minute(500)),
                LostSnapshotDetector.began(
                        Stream.of(10, 580, 500, 540)
                                .map(at -> file(0, at, true))
                                .toList(),
                        List.of()));
    }
}
