package io.etcdaws.backup.restore;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.Samples;
import io.etcdaws.backup.restore.PowerFailureTest.Command;
import io.etcdaws.backup.restore.rules.RestoreRequest;
import io.etcdaws.backup.restore.rules.stages.RestoreRecord;
import io.etcdaws.platform.CommandFailedException;
import io.etcdaws.platform.ExitCode;
import io.etcdaws.platform.datadir.SetAsideDatabases;
import io.etcdaws.platform.os.ScratchDirectory;
import io.etcdaws.simulation.etcd.DatabaseImage;
import io.etcdaws.simulation.etcd.MemberFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A restore goes on although its record, or an answer of AWS, does not tell the truth. */
@Tag("thorough")
class LostRecordTest {
    private static final RestoreRequest LATEST = RestoreRequest.LATEST;

    /** What became of the record. */
    enum Damage {
        EMPTY,
        ONE_WRONG_CHARACTER,
        GONE,
        GONE_WITH_THE_DATA,
        EMPTY_NOTES_OF_AN_EARLIER_VERSION,
        ONLY_THE_FIRST_NOTE_OF_AN_EARLIER_VERSION;

        void apply(Path work) throws Exception {
            Path record = work.resolve("record");
            String text = Files.readString(record);
            String request = new RestoreRecordFile(work)
                    .read()
                    .flatMap(RestoreRecord::request)
                    .orElseThrow()
                    .exact()
                    .toString();
            Files.delete(record);
            switch (this) {
                case EMPTY -> Files.createFile(record);
                case ONE_WRONG_CHARACTER -> Files.writeString(record, text.replace("typed ", "typed L"));
                case GONE -> {}
                case GONE_WITH_THE_DATA -> ScratchDirectory.deleteTree(work);
                case ONLY_THE_FIRST_NOTE_OF_AN_EARLIER_VERSION -> Files.writeString(work.resolve("request"), request);
                case EMPTY_NOTES_OF_AN_EARLIER_VERSION -> {
                    for (String name : List.of("request", "typed", "goes-back", "lost-at")) {
                        Files.createFile(work.resolve(name));
                    }
                }
            }
        }
    }

    @TempDir
    Path directory = Path.of("unset");

    private NodeWithKeys interrupted(Command command, boolean afterSettingAside) throws IOException {
        Path disk = Files.createTempDirectory(directory, "disk");
        NodeWithKeys node = new NodeWithKeys(disk, false, BackupCase.WITHOUT_CHANGES.create(disk.resolve("store")));
        node.createData();
        node.killedAfterTagging = !afterSettingAside;
        node.killedAfterSettingAside = afterSettingAside;
        assertThrows(FakePorts.Killed.class, () -> command.runOn(node, false));
        node.killedAfterTagging = false;
        node.killedAfterSettingAside = false;
        return node;
    }

    @ParameterizedTest
    @EnumSource
    void aCommandWithOneMeaningFinishes(Damage damage) throws Exception {
        for (Command command : List.of(Command.LATEST, Command.LAST_SNAPSHOT)) {
            for (boolean afterSettingAside : List.of(false, true)) {
                NodeWithKeys node = interrupted(command, afterSettingAside);
                damage.apply(node.directory.resolve("restoring"));

                command.runOn(node, true);

                node.assertServes(command.revision);
            }
        }
    }

    @ParameterizedTest
    @EnumSource
    void aCommandThatMayMeanOtherDataNowIsRefusedWithTheCommandForTheDataOfTheFirstRun(Damage damage) throws Exception {
        Command command = Command.RELATIVE_TIME;
        for (boolean afterSettingAside : List.of(false, true)) {
            NodeWithKeys node = interrupted(command, afterSettingAside);
            damage.apply(node.directory.resolve("restoring"));

            node.restore(Advised.by(assertThrows(CommandFailedException.class, () -> command.runOn(node, true))), "");

            node.assertServes(command.revision);
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"GONE", "ONLY_THE_FIRST_NOTE_OF_AN_EARLIER_VERSION"})
    void newerWritesAreFoundInOldDataThatNoRecordNames(Damage damage) throws Exception {
        NodeWithKeys node = interrupted(Command.LATEST, true);
        damage.apply(node.directory.resolve("restoring"));
        Path old = new SetAsideDatabases(node.directory)
                .list()
                .getFirst()
                .resolve("../..")
                .normalize();
        new MemberFiles(old).write(new DatabaseImage(BackupCase.keysAt(36), 0));

        node.restore(Advised.by(assertThrows(CommandFailedException.class, () -> node.restore(LATEST, ""))), "");

        node.assertServes(36);
    }

    @Test
    void oneStaleAnswerDoesNotCancelARestoreThatHasWaitedForAWhile() throws Exception {
        NodeWithKeys node = interrupted(Command.LATEST, true);
        node.othersConfirm = false;
        node.staleAnswers = Set.of(20, 30, 31);

        CommandFailedException failure = assertThrows(CommandFailedException.class, () -> node.restore(LATEST, ""));

        assertEquals(ExitCode.TIMED_OUT, failure.exitCode(), failure::toString);
    }

    @Test
    void oneStaleAnswerDoesNotTurnAnInterruptedRestoreIntoANewOne() throws Exception {
        NodeWithKeys node = interrupted(Command.LAST_SNAPSHOT, true);
        node.staleAnswers = Set.of(1);

        Command.LAST_SNAPSHOT.runOn(node, true);

        node.assertServes(20);
    }

    @Test
    void aRestoreThatHasLostItsTagClaimsNoQuorumThatItHasNotSeen() throws Exception {
        NodeWithKeys node = interrupted(Command.LATEST, true);
        node.beforeLock = () -> node.tag = "c1";

        CommandFailedException failure = assertThrows(CommandFailedException.class, () -> node.restore(LATEST, ""));

        assertTrue(failure.problem().text().contains("This node sees no cluster that serves"), failure::toString);
        assertEquals(
                Optional.of(Samples.CLUSTER), node.data.inspect().directory().cluster());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void preparedDataThatWasDamagedMeanwhileIsPreparedAgain(boolean isEmptied) throws Exception {
        NodeWithKeys node = interrupted(Command.LAST_SNAPSHOT, true);
        Path database = node.directory.resolve("restoring/data/member/snap/db");
        String content = Files.readString(database, StandardCharsets.ISO_8859_1);
        Files.writeString(database, isEmptied ? "" : content.replace("v19", "vXX"), StandardCharsets.ISO_8859_1);

        Command.LAST_SNAPSHOT.runOn(node, true);

        node.assertServes(20);
        assertFalse(node.said.contains("Finishing"), node.said);
    }
}
