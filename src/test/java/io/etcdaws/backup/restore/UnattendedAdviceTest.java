package io.etcdaws.backup.restore;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.backup.restore.rules.RequestedData;
import io.etcdaws.backup.restore.rules.RestoreRequest;
import io.etcdaws.backup.restore.rules.recovery.RecoveryStatusMessages;
import io.etcdaws.backup.restore.rules.stages.RepeatedGroupAnswers;
import io.etcdaws.backup.restore.rules.stages.RestoreClaim;
import io.etcdaws.backup.restore.rules.stages.RestoreDiskState;
import io.etcdaws.backup.restore.rules.stages.RestoreRecord;
import io.etcdaws.backup.restore.rules.stages.RestoreRequestIdentity;
import io.etcdaws.backup.restore.rules.stages.RestoreStateMachine;
import io.etcdaws.backup.restore.rules.stages.RestoreStep;
import io.etcdaws.backup.restore.rules.stages.RestoringNodeRules;
import io.etcdaws.membership.rules.Scene;
import io.etcdaws.model.ClusterTag;
import io.etcdaws.model.Observation;
import io.etcdaws.model.advice.EtcdAwsCommand;
import io.etcdaws.model.advice.Problem;
import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.model.tag.AutomaticRecoveryRecord;
import io.etcdaws.platform.CommandFailedException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A restore that nobody has typed has no command to repeat, and none to add an option to. */
class UnattendedAdviceTest extends RestoreFixture {
    private static final RestoreRequestIdentity LATEST =
            new RestoreRequestIdentity(RequestedData.parse("latest"), "latest", Optional.empty(), false, false);
    private static final RestoreStateMachine COURSE =
            new RestoreStateMachine(RestoreRequest.LATEST, LATEST, Duration.ZERO);
    private static final RestoreRecord RECORD = new RestoreRecord(
            new ClusterId(0xc2),
            Optional.empty(),
            Optional.of(LATEST),
            false,
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            new RestoreRecord.Claiming());
    private static final Optional<AutomaticRecoveryRecord> RECOVERY = Optional.of(new AutomaticRecoveryRecord(
            Instant.EPOCH, AutomaticRecoveryRecord.Source.BACKUP, 1, Instant.EPOCH, Instant.EPOCH));

    @Test
    void theRecoveryTriesAgainIfItCannotStopEtcd() {
        assertEndsWith("stop etcd on this node, then run this command again", DataDirectorySwap.NO_PROCESS);
        assertEndsWith(
                "stop etcd on this node, then let the recovery try again",
                RecoveryStatusMessages.waits(DataDirectorySwap.NO_PROCESS));
    }

    @Test
    void theRecoveryTriesAgainIfANodeKeepsItsData() {
        fake.othersConfirm = false;
        Problem failure = assertThrows(CommandFailedException.class, () -> restore(snapshot.toString(), false))
                .problem();

        assertEndsWith("Then run this command again", failure);
        assertEndsWith("Then let the recovery try again", RecoveryStatusMessages.waits(failure));
    }

    @Test
    void theFirstRestoreDoesNotSayThatSetupHasChangedNothing() {
        Problem failure = assertThrows(
                        CommandFailedException.class,
                        () -> RestoreGroupMonitor.requireUnchanged(Optional.of("it is late")))
                .problem();

        assertEndsWith("it is late. Nothing more was done. Run this command again", BootstrapRestore.reworded(failure));
        assertEndsWith(
                "it is late. Nothing was changed. The recovery tries again", RecoveryStatusMessages.waits(failure));
    }

    @Test
    void onlyATypedRestoreAdvisesToReplaceAClusterThatServesAgain() {
        Observation serving = Scene.running("a")
                .data("member 1 of c1")
                .nodes("a leader", "b voter", "c voter")
                .observation();
        Problem failure = ((RestoreStep.Cancel) next(RestoringNodeRules.Start.Kind.CANCELLED, serving)).why();

        assertEndsWith("add --replace", failure);
        assertEndsWith("serves with quorum", RecoveryStatusMessages.waits(failure));
        assertEndsWith("serves with quorum", BootstrapRestore.reworded(failure));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void nobodyIsToldToRepeatARecoveryOrFirstRestoreOfAnotherNode(boolean recovers) {
        Observation seen = restoringOn("i-0000000b", recovers);

        assertAdvisesStatus(
                RestoringNodeRules.whyNotBegin(seen, false).orElseThrow().problem());
        assertAdvisesStatus(((RestoreStep.Refuse) next(RestoringNodeRules.Start.Kind.OVERTAKEN, seen)).why());
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void nobodyIsToldToRepeatAnInterruptedRecoveryOrFirstRestore(boolean recovers) {
        RestoreStateMachine other = new RestoreStateMachine(
                RestoreRequest.of("/file"),
                new RestoreRequestIdentity(RequestedData.parse("/file"), "/file", Optional.empty(), false, false),
                Duration.ZERO);
        RestoreDiskState disk = new RestoreDiskState(
                Optional.of(RECORD), false, Optional.of(RECORD.cluster()), Optional.empty(), Optional.empty());

        assertAdvisesStatus(
                ((RestoreStep.Refuse) other.first(disk, restoringOn("i-0000000a", recovers), Duration.ZERO)).why());
    }

    private static Observation restoringOn(String instance, boolean recovers) {
        String first = "restoring c2 on " + instance;
        ClusterTag recovery =
                ClusterTag.parse(first + " replaces c1 data:latest").withRecovery(RECOVERY);
        return Scene.of("a")
                .nodes("a not-serving")
                .instances("b")
                .tag(recovers ? recovery.toString() : first)
                .observation();
    }

    private static RestoreStep next(RestoringNodeRules.Start.Kind kind, Observation seen) {
        RepeatedGroupAnswers progress = RepeatedGroupAnswers.first(
                new RestoringNodeRules.Start(kind, List.of("i-0000000b")), Duration.ofMinutes(1));
        return COURSE.next(
                RECORD,
                new RestoreClaim(Optional.empty(), Optional.empty(), RECOVERY),
                Optional.empty(),
                progress,
                seen);
    }

    private static void assertAdvisesStatus(Problem problem) {
        assertFalse(problem.toString().contains("command again"), problem::toString);
        assertEquals(List.of(EtcdAwsCommand.STATUS), problem.fix().commands());
    }

    private static void assertEndsWith(String end, Problem problem) {
        assertTrue(problem.toString().endsWith(end), problem::toString);
    }
}
