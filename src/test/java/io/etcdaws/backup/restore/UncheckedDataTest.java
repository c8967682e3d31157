package io.etcdaws.backup.restore;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.Samples;
import io.etcdaws.backup.restore.rules.PointInTime;
import io.etcdaws.backup.restore.rules.RestoreRequest;
import io.etcdaws.platform.CommandFailedException;
import io.etcdaws.platform.ExitCode;
import io.etcdaws.platform.os.ScratchDirectory;
import io.etcdaws.simulation.etcd.DatabaseImage;
import io.etcdaws.simulation.etcd.MemberFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The backup leads to revision 30. This node's own data cannot be checked, because etcdutl is killed or the disk fails. */
@Tag("thorough")
class UncheckedDataTest {
    private static final RestoreRequest LATEST = RestoreRequest.LATEST;

    @TempDir
    Path directory = Path.of("unset");

    private FailingNode nodeAt(long revision) throws IOException {
        FailingNode node = new FailingNode(directory, BackupCase.INTACT.create(directory.resolve("store")));
        node.createData();
        MemberFiles.in(node.directory).write(new DatabaseImage(BackupCase.keysAt(revision), 0));
        return node;
    }

    private static void restoreWithoutCheck(FailingNode node, RestoreRequest call) throws Exception {
        node.restore(call, new OutsideCalls(it -> it.name().startsWith("etcdutl snapshot status")));
    }

    private static CommandFailedException refusal(FailingNode node) {
        return assertThrows(CommandFailedException.class, () -> restoreWithoutCheck(node, LATEST));
    }

    @Test
    void newerDataIsNotCalledDamagedAndTheAdviceGoesOnWithoutIt() throws Exception {
        FailingNode node = nodeAt(35);

        CommandFailedException refusal = refusal(node);
        assertEquals(ExitCode.REFUSED, refusal.exitCode());
        assertTrue(refusal.problem().text().matches(".*revision 35.*killed.*"), refusal::toString);
        assertFalse(refusal.problem().text().contains("damaged"), refusal::toString);

        restoreWithoutCheck(node, Advised.by(refusal));
        node.assertServes(30);
    }

    @Test
    void theAdviceLosesNothingOnceTheToolWorks() throws Exception {
        FailingNode node = nodeAt(35);

        node.restore(Advised.by(refusal(node)));

        node.assertServes(35);
    }

    @Test
    void theAdviceGoesOnIfTheDatabaseCannotBeReadAtAll() throws Exception {
        FailingNode node = nodeAt(35);
        makeUnreadable(node);

        node.restore(Advised.by(assertThrows(CommandFailedException.class, () -> node.restore(LATEST))));

        node.assertServes(30);
    }

    @Test
    void theAdviceFinishesARestoreThatCannotReadTheOldDataAgain() throws Exception {
        FailingNode node = nodeAt(35);
        node.running.put(1, 35L);
        node.beforeLock = () -> assertDoesNotThrow(() -> makeUnreadable(node));
        CommandFailedException failure = assertThrows(CommandFailedException.class, () -> node.restore(LATEST));
        assertFalse(node.hasRestoredData());

        node.beforeLock = () -> {};
        node.restore(Advised.by(failure));

        node.assertServes(35);
    }

    @Test
    void aMemberListThatCannotBeReadEndsTheRestoreBeforeTheGroupIsTagged() throws Exception {
        FailingNode node = nodeAt(35);
        node.beforeLock = () -> assertDoesNotThrow(() -> makeUnreadable(node));

        assertThrows(CommandFailedException.class, () -> node.restore(LATEST));

        assertEquals("c1", node.tag);
    }

    /** Permissions would not stop root, but a link that leads to itself does. */
    private static void makeUnreadable(FailingNode node) throws IOException {
        Path database = MemberFiles.in(node.directory).database();
        Files.delete(database);
        Files.createSymbolicLink(database, Path.of("db"));
    }

    @ParameterizedTest
    @CsvSource({"0, 35", "1, 30"})
    void newerDataWithoutItsLogIsNotPassedOverAndEachAdviceGivesWhatItSays(int advice, long revision) throws Exception {
        FailingNode node = nodeAt(35);
        ScratchDirectory.deleteTree(node.directory.resolve("member/wal"));

        CommandFailedException refusal = assertThrows(CommandFailedException.class, () -> node.restore(LATEST));
        assertTrue(refusal.problem().text().matches(".*revision 35.*its cluster is unknown.*"), refusal::toString);
        node.restore(Advised.allIn(refusal.problem()).get(advice).request());

        node.assertServes(revision);
    }

    @Test
    void olderDataWithoutItsLogIsNoReasonToRefuse() throws Exception {
        FailingNode node = nodeAt(22);
        ScratchDirectory.deleteTree(node.directory.resolve("member/wal"));

        node.restore(LATEST);

        node.assertServes(30);
    }

    @Test
    void olderDataIsNoReasonToRefuse() throws Exception {
        FailingNode node = nodeAt(22);

        restoreWithoutCheck(node, LATEST);

        node.assertServes(30);
    }

    @Test
    void aRestoreOfThePastNamesTheDataThatItReplaces() throws Exception {
        FailingNode node = nodeAt(35);

        restoreWithoutCheck(node, LATEST.at(PointInTime.atRevision(25, Samples.CLUSTER)));

        node.assertServes(25);
        assertTrue(node.said.contains("will be lost: revisions 26 to 35, until "), node.said);
    }
}
