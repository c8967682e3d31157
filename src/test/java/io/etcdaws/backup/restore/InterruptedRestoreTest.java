package io.etcdaws.backup.restore;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.backup.restore.rules.DataName;
import io.etcdaws.backup.restore.rules.PointInTime;
import io.etcdaws.backup.restore.rules.RestoreOption;
import io.etcdaws.backup.restore.rules.RestoreRequest;
import io.etcdaws.membership.rules.advice.UnfinishedRestore;
import io.etcdaws.model.ClusterTag;
import io.etcdaws.model.etcd.SnapshotId;
import io.etcdaws.model.tag.RequestedRestoreSource;
import io.etcdaws.platform.CommandFailedException;
import io.etcdaws.platform.ExitCode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What the same command does after a restore was killed or has timed out. */
@Tag("thorough")
class InterruptedRestoreTest extends RestoreFixture {
    @Test
    void beginsAgainIfTheOldDataMayHaveServedSinceItWasInterrupted() throws Exception {
        fake.killedAfterTagging = true;
        assertThrows(FakePorts.Killed.class, () -> restore(snapshot.toString(), false));
        assertEquals("old", inPlace());

        fake.killedAfterTagging = false;
        restore(snapshot.toString(), false);

        assertEquals("restored", inPlace());
        assertEquals(2, restored(), "the data was prepared again");
    }

    @Test
    void anAcceptedLossDoesNotCoverLaterWritesEvenAfterAKill() throws Exception {
        fake.oldRevision = OptionalLong.of(1);
        fake.killedAfterSettingAside = true;
        assertThrows(FakePorts.Killed.class, () -> restore(snapshot.toString(), false));

        CommandFailedException refused =
                assertThrows(CommandFailedException.class, () -> restore(snapshot.toString(), false));

        assertTrue(String.valueOf(refused.getMessage()).contains("have accepted writes since then"), refused::toString);
        assertEquals("old", inPlace());
        assertFalse(fake.tag.startsWith("restoring"), fake.tag);
    }

    @ParameterizedTest
    @ValueSource(strings = {"c1/2026-01-01T000000Z", "i-0000000a"})
    void theCommandThatStatusAdvisesFinishesARestoreOfNamedData(String source) throws Exception {
        store("etcd", "c1/2026-01-01T000000Z", 8);
        fake.killedAfterSettingAside = true;
        assertThrows(FakePorts.Killed.class, () -> restore(source, false));
        RequestedRestoreSource.Revision wanted = ClusterTag.parse(fake.tag)
                .restore()
                .flatMap(ClusterTag.PendingRestore::wanted)
                .flatMap(RequestedRestoreSource::revision)
                .orElseThrow();
        acceptsLoss = false;

        until = PointInTime.atRevision(wanted.number() - 1, wanted.cluster());
        assertThrows(CommandFailedException.class, () -> restore("latest", false));
        until = PointInTime.atRevision(wanted.number(), wanted.cluster());
        restore("latest", false);

        assertEquals("restored", inPlace());
        assertEquals(1, restored(), "the data of the first run");
    }

    /** Returns the time that the first run has meant. The same words now mean a later snapshot. */
    private Instant interruptARestoreOfARelativeTime() throws IOException {
        Instant meant = store("etcd", "c1/2026-01-01T000000Z", 8).at().plusSeconds(60);
        SnapshotId mistake = store("etcd", "c1/2026-01-01T000200Z", 9);
        replace = true;
        typedTimes = " --at 65 seconds ago";
        until = PointInTime.at(meant);
        assertThrows(Throwable.class, () -> restore("latest", false));
        assertTrue(fake.tag.startsWith("replacing "), fake.tag);
        fake.killedAfterTagging = false;
        fake.losesAnswerOfTag = false;
        until = PointInTime.at(mistake.at().plusSeconds(60));
        return meant;
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aRepeatedCommandKeepsItsDataAfterAKillOrALostAnswerOfAws(boolean killed) throws Exception {
        fake.killedAfterTagging = killed;
        fake.losesAnswerOfTag = !killed;
        interruptARestoreOfARelativeTime();

        restore("latest", false);

        assertEquals("restored", inPlace());
        assertEquals(1, restored(), "the data of the first run");
    }

    @Test
    void aRelativeTimeDoesNotMoveIfTheTagHasNotArrived() throws Exception {
        fake.losesAnswerOfTag = true;
        Instant meant = interruptARestoreOfARelativeTime();
        fake.tag = "c1";

        RestoreRequest advice = Advised.by(assertThrows(CommandFailedException.class, () -> restore("latest", false)));

        assertEquals(PointInTime.at(meant), advice.until());
    }

    @Test
    void aStepOfTheClockDoesNotRepeatARestoreWhoseDataIsInPlace() throws Exception {
        replace = true;
        fake.unitRuns = false;
        assertThrows(CommandFailedException.class, () -> restore(snapshot.toString(), false));
        fake.unitRuns = true;
        fake.stepClock(Duration.ofHours(1));

        restore(snapshot.toString(), false);

        assertEquals(1, restored());
    }

    @Test
    void aRestoreThatAnotherNodeHasCompletedIsNotRepeated() throws Exception {
        restore(snapshot.toString(), false);
        // An interrupted restore leaves these files behind.
        Files.createDirectories(data.resolve("restoring/data"));
        Files.writeString(data.resolve("restoring/request"), snapshot.toString());

        replace = true;
        restore(snapshot.toString(), false);

        assertEquals(1, restored(), "writes since then are kept");
        assertFalse(Files.exists(data.resolve("restoring")));
    }

    @Test
    void daysAfterAnInterruptedRestoreTheSameCommandRestoresAgain() throws Exception {
        restore(snapshot.toString(), false);
        Path left = Files.createDirectories(data.resolve("restoring/data"));
        Files.writeString(data.resolve("restoring/request"), snapshot.toString());
        Files.setLastModifiedTime(left, FileTime.from(Instant.now().minus(Duration.ofDays(2))));
        replace = true;
        fake.said = "";

        restore(snapshot.toString(), true);

        assertTrue(fake.said.startsWith("Data to restore: " + snapshot), fake.said);
    }

    @Test
    void ifTheUnitOfEtcdIsStoppedTheTimeoutSaysToStartItAndToRunTheCommandAgain() throws Exception {
        fake.unitRuns = false;

        CommandFailedException failed = assertThrows(CommandFailedException.class, () -> restore("latest", false));

        assertEquals(ExitCode.TIMED_OUT, failed.exitCode());
        assertTrue(String.valueOf(failed.getMessage()).contains("systemctl start etcd"), failed::toString);
        fake.unitRuns = true;
        restore("latest", false);
        assertTrue(fake.tag.startsWith(FakePorts.RESTORED + " replaces "), fake.tag);
        assertEquals(1, restored());
    }

    @Test
    void aRestoreThatIsInterruptedAtAnyStepIsFinishedByTheNext() throws Exception {
        boolean killed = true;
        for (int call = 1; killed; call++) {
            anOldMemberWhoseClusterHasLostItsQuorum();
            replace = false;
            int before = restored();
            fake.callsLeft = call;
            try {
                restore("latest", false);
                killed = false;
                assertTrue(call > 1, "no run was interrupted");
            } catch (FakePorts.Killed _) {
                replace = fake.tag.startsWith(FakePorts.RESTORED);
                restore("latest", false);
            }
            assertEquals("restored", inPlace(), "killed at call " + call);
            assertTrue(fake.tag.startsWith(FakePorts.RESTORED + " replaces "), fake.tag);
            if (replace) {
                assertEquals(1, restored() - before, "writes since then are kept");
            }
        }
    }

    @Test
    void doesNotBeginAfterItHasAnsweredASignalWithUnchanged() throws Exception {
        String tag = fake.tag;
        try (RestoreExecutor restore = executorOf(snapshot.toString())) {
            RestorePlan plan = restore.plan();

            assertTrue(restore.interrupt(plan).startsWith("Interrupted before the restore began"));
            assertThrows(CommandFailedException.class, () -> restore.apply(plan));
        }
        assertEquals(tag, fake.tag);
        assertEquals("old", inPlace());
    }

    @Test
    void aSignalDoesNotCallARestoreBegunWhoseTagIsUnconfirmed() throws Exception {
        try (RestoreExecutor restore = executorOf(snapshot.toString())) {
            RestorePlan plan = restore.plan();
            List<String> said = new ArrayList<>();
            fake.whileTagging = () -> said.add(restore.interrupt(plan));

            assertThrows(CommandFailedException.class, () -> restore.apply(plan));
            assertTrue(said.getFirst().startsWith("Interrupted before AWS confirmed"), said::toString);
        }
        assertEquals("old", inPlace());
    }

    /** A restore that succeeds has treated the leases as its own command line says, whatever an interrupted run has prepared. */
    @Nested
    class Leases {
        private static final RestoreRequest LATEST = RestoreRequest.LATEST;
        private static final RestoreRequest GO_BACK =
                RestoreRequest.of(new DataName.OfSnapshot(BackupCase.idOf(20))).with(RestoreOption.REPLACE);
        private static final String REVOKED = "All leases end";

        private NodeWithKeys node() throws IOException {
            Path disk = Files.createTempDirectory(directory, "disk");
            NodeWithKeys node = new NodeWithKeys(disk, false, BackupCase.WITHOUT_CHANGES.create(disk.resolve("store")));
            node.createData();
            return node;
        }

        private NodeWithKeys killedBeforePlacing(RestoreRequest call) throws IOException {
            NodeWithKeys node = node();
            node.oldClusterServes = call.replace();
            node.killedAfterSettingAside = true;
            assertThrows(FakePorts.Killed.class, () -> node.restore(call, ""));
            node.killedAfterSettingAside = false;
            node.said = "";
            return node;
        }

        private static void loseRecord(NodeWithKeys node) throws IOException {
            Files.delete(node.directory.resolve("restoring/record"));
        }

        @ParameterizedTest
        @CsvSource({
            "true, true, false",
            "true, false, false",
            "false, true, false",
            "true, true, true",
            "true, false, true",
            "false, true, true"
        })
        void preparedDataIsUsedOnlyByACommandWithTheSameOption(boolean first, boolean second, boolean isRecordLost)
                throws Exception {
            NodeWithKeys node = killedBeforePlacing(LATEST.with(RestoreOption.REVOKE_LEASES, first));
            if (isRecordLost) {
                loseRecord(node);
            }

            node.restore(LATEST.with(RestoreOption.REVOKE_LEASES, second), "");

            node.assertServes(35);
            assertEquals(first == second, node.said.startsWith("Finishing"), node.said);
            assertEquals(second && !first, node.said.contains(REVOKED), node.said);
            assertFalse(node.tag.contains("revoke"), node.tag);
        }

        @Test
        void aRestoreOfTheLastSnapshotStillGoesBackIfTheOptionIsAdded() throws Exception {
            NodeWithKeys node = killedBeforePlacing(GO_BACK);

            node.restore(GO_BACK.with(RestoreOption.REVOKE_LEASES), "");

            node.assertServes(20);
            assertTrue(node.said.contains(REVOKED), node.said);
        }

        @ParameterizedTest
        @CsvSource({"true, false", "false, false", "true, true", "false, true"})
        void dataThatIsInPlaceIsOnlyFinishedWithTheOptionOfItsRestore(boolean first, boolean replace) throws Exception {
            NodeWithKeys node = node();
            RestoreRequest call = (replace ? GO_BACK : LATEST).with(RestoreOption.REVOKE_LEASES, first);
            node.oldClusterServes = replace;
            node.unitRuns = false;
            assertThrows(CommandFailedException.class, () -> node.restore(call, ""));
            node.unitRuns = true;
            node.clock = node.clock.minus(Duration.ofMinutes(5));

            RestoreRequest advice = Advised.by(assertThrows(
                    CommandFailedException.class,
                    () -> node.restore(call.with(RestoreOption.REVOKE_LEASES, !first), "")));

            assertEquals(call, advice);
            node.said = "";
            node.restore(advice, "");
            assertTrue(node.said.startsWith("Finishing"), node.said);
            node.assertServes(replace ? 20 : 35);
        }

        @ParameterizedTest
        @ValueSource(booleans = {true, false})
        void statusAdvisesTheOptionOfTheInterruptedRestore(boolean revokes) throws Exception {
            NodeWithKeys node = killedBeforePlacing(GO_BACK.with(RestoreOption.REVOKE_LEASES, revokes));

            String advice =
                    UnfinishedRestore.in(node.observe()).orElseThrow().fix().toString();

            assertTrue(advice.endsWith(" --replace" + (revokes ? " --revoke-leases" : "")), advice);
        }

        @Test
        void theAdviceAfterALostRecordKeepsTheOption() throws Exception {
            RestoreRequest call = GO_BACK.with(RestoreOption.REVOKE_LEASES);
            NodeWithKeys node = killedBeforePlacing(call);
            loseRecord(node);

            RestoreRequest advice =
                    Advised.by(assertThrows(CommandFailedException.class, () -> node.restore(LATEST, "")));

            assertTrue(advice.revokesLeases(), advice::toString);
            node.restore(advice, "");
            node.assertServes(20);
        }

        @ParameterizedTest
        @ValueSource(strings = {"data:latest:revoke", "data:1d8b128c07eb4f51:56:revoke"})
        void theWordInTheTagIsNoReplacedCluster(String word) {
            String text = "replacing 818f7b88da5a214f on i-00000003 replaces c1 " + word;

            assertEquals(text, ClusterTag.parse(text).toString());
            assertEquals(List.of("c1"), ClusterTag.parse(text).replaced());
        }
    }
}
