package io.etcdaws.backup.restore.rules;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.etcdaws.Samples;
import io.etcdaws.backup.rules.DataStateVersion;
import io.etcdaws.model.advice.Problem;
import io.etcdaws.model.etcd.ClusterId;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LostBackupFilesTest {

    private static Optional<DataStateVersion> at(long revision) {
        return Optional.of(new DataStateVersion(Optional.of(Samples.CLUSTER), revision, Samples.T0))
                .filter(_ -> revision > 0);
    }

    private static LostBackupFiles.State state(int second, long revision) {
        return new LostBackupFiles.State(Samples.T0.plusSeconds(second), at(revision));
    }

    @Test
    void ifTheRecordingWentOnEachCommandGetsTheTimeThatHasItsData() {
        LostBackupFiles loss = new LostBackupFiles("etcd", state(1, 9), state(58, 12), at(0), at(12), at(12));
        RestoreRequest latest = RestoreRequest.LATEST;
        Map<RestoreRequest, Integer> seconds = Map.of(
                latest,
                58,
                latest.at(PointInTime.atRevision(10)),
                58,
                latest.at(PointInTime.at(Samples.T0.plusSeconds(30))),
                58,
                RestoreRequest.of("c1/2026-01-01T120030Z"),
                58,
                latest.at(PointInTime.atRevision(9)),
                1,
                latest.at(PointInTime.atRevision(10, new ClusterId(0xc0))),
                1,
                latest.at(PointInTime.at(Samples.T0.minusSeconds(30))),
                1,
                RestoreRequest.of("c1/2026-01-01T000000Z"),
                1);

        seconds.forEach((call, second) -> assertEquals(
                List.of(call.readingAsOf(Optional.of(Samples.T0.plusSeconds(second)))
                        .commandLine()),
                loss.addedTo(Problem.of("no data"), Optional.empty(), call, call.equals(latest))
                        .fix()
                        .commands()));
    }

    @ParameterizedTest
    @CsvSource({
        "9, 0, 9, 9, true, false",
        "9, 8, 9, 12, true, true",
        "9, 9, 0, 9, false, false",
        "9, 12, 0, 12, false, true",
        "9, 11, 12, 12, false, true"
    })
    void theEarlierBackupIsAdvisedOnlyIfItLeadsFurther(
            long before, long left, long lost, long newest, boolean advised, boolean lacksWrites) {
        LostBackupFiles loss =
                new LostBackupFiles("etcd", state(0, before), state(0, before), at(left), at(lost), at(newest));

        assertEquals(advised, loss.wasBetterThan(Optional.empty()));
        assertEquals(lacksWrites, loss.toString().contains("later writes"));
    }

    @ParameterizedTest
    @CsvSource({"latest, false", "c1/2026-01-01T000000Z, true"})
    void theAdviceToReadAnEarlierBackupRepeatsReplaceOnlyForOlderData(String source, boolean repeats) {
        Optional<DataStateVersion> lost =
                Optional.of(new DataStateVersion(Optional.of(Samples.CLUSTER), 9, Samples.T0));
        LostBackupFiles loss = new LostBackupFiles("etcd", state(0, 9), state(0, 9), Optional.empty(), lost, lost);
        RestoreRequest call = RestoreRequest.of(source).with(RestoreOption.REPLACE);

        Problem refusal = loss.addedTo(Problem.of("no data"), Optional.empty(), call, call.isLatest());

        assertEquals(
                List.of(call.with(RestoreOption.REPLACE, repeats)
                        .readingAsOf(Optional.of(Samples.T0))
                        .commandLine()),
                refusal.fix().commands());
    }
}
