package io.etcdaws.backup.rules.restore;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.etcdaws.Samples;
import io.etcdaws.backup.rules.DataVersion;
import io.etcdaws.model.advice.Problem;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BackupLossTest {

    private static Optional<DataVersion> at(long revision) {
        return Optional.of(new DataVersion(Optional.of(Samples.CLUSTER), revision, Samples.T0))
                .filter(it -> revision > 0);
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
        BackupLoss loss = new BackupLoss("etcd", Samples.T0, at(before), at(left), at(lost), at(newest));

        assertEquals(advised, loss.wasBetterThan(Optional.empty()));
        assertEquals(lacksWrites, loss.toString().contains("later writes"));
    }

    @ParameterizedTest
    @CsvSource({"latest, false", "c1/2026-01-01T000000Z, true"})
    void theAdviceToReadAnEarlierBackupRepeatsReplaceOnlyForOlderData(String source, boolean repeats) {
        Optional<DataVersion> lost = Optional.of(new DataVersion(Optional.of(Samples.CLUSTER), 9, Samples.T0));
        BackupLoss loss = new BackupLoss("etcd", Samples.T0, lost, Optional.empty(), lost, lost);
        RestoreCall call = RestoreCall.of(source).replacing(true);

        Problem refusal = loss.addedTo(Problem.of("no data"), Optional.empty(), call, call.isLatest());

        assertEquals(
                List.of(call.replacing(repeats).readingAsOf(Optional.of(Samples.T0))),
                refusal.fix().commands());
    }
}
