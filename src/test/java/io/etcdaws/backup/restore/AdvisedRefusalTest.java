package io.etcdaws.backup.restore;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.etcdaws.Samples;
import io.etcdaws.backup.rules.DataVersion;
import io.etcdaws.backup.rules.restore.Advice;
import io.etcdaws.backup.rules.restore.BackupLoss;
import io.etcdaws.backup.rules.restore.Moment;
import io.etcdaws.platform.CommandFailed;
import io.etcdaws.platform.ExitCode;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AdvisedRefusalTest {
    @ParameterizedTest
    @CsvSource({"latest, false", "c1/2026-01-01T000000Z, true"})
    void theAdviceToReadAnEarlierBackupRepeatsReplaceOnlyForOlderData(String source, boolean repeats) {
        Optional<DataVersion> lost = Optional.of(new DataVersion(Optional.of(Samples.CLUSTER), 9, Samples.T0));
        BackupLoss loss = new BackupLoss("etcd", Samples.T0, lost, Optional.empty(), lost, lost);
        Restore.Request request = new Restore.Request(
                source, Optional.empty(), Moment.LATEST, Optional.empty(), true, false, true, Duration.ZERO);

        CommandFailed refusal = AdvisedRefusal.with(loss, new CommandFailed(ExitCode.REFUSED, "no data"), request);

        assertEquals(
                Advice.of(source, Moment.LATEST, repeats).readingAsOf(Optional.of(Samples.T0)),
                assertInstanceOf(AdvisedRefusal.class, refusal).advice());
    }
}
