package io.etcdaws.backup.restore;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.RewritingLoader;
import io.etcdaws.backup.restore.FailingRun.Command;
import io.etcdaws.backup.restore.FailingRun.Situation;
import io.etcdaws.backup.restore.OutsideCalls.Call;
import io.etcdaws.backup.restore.rules.RestoreRequest;
import io.etcdaws.platform.CommandFailedException;
import io.etcdaws.platform.os.ScratchDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.typed.ActorSystem;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.AnnotatedElementContext;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.io.TempDirFactory;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Lets each call of the store, etcd, a child process and the local disk fail in turn, for good. No failure may turn into a wrong success. */
@Tag("slow")
class FailingCallsTest {
    private static final RewritingLoader COPY = OutsideCalls.loader(DrillStandIns.class, DrillStandIns.REPLACED);
    private static final ActorTestKit KIT = ActorTestKit.create();

    /** Thousands of runs create and delete directories, which is slow on a disk. */
    static final class InMemory implements TempDirFactory {
        @Override
        public Path createTempDirectory(AnnotatedElementContext element, ExtensionContext context) throws IOException {
            Path memory = Path.of("/dev/shm");
            return Files.createTempDirectory(Files.isWritable(memory) ? memory : ScratchDirectory.TEMPORARY, "junit-");
        }
    }

    @TempDir(factory = InMemory.class)
    Path directory = Path.of("unset");

    @BeforeAll
    static void setCredentials() {
        System.setProperty("aws.accessKeyId", "test");
        System.setProperty("aws.secretAccessKey", "secret");
    }

    @AfterAll
    static void close() {
        KIT.shutdownTestKit();
        Stream.of("aws.accessKeyId", "aws.secretAccessKey").forEach(System::clearProperty);
    }

    /** The last column is the result without a fault. With one, the only other result is a refusal. */
    @ParameterizedTest
    @CsvSource({
        "RESTORE, ONLY_THE_BACKUP, revision 30",
        "RESTORE, NEWER_ON_DISK, revision 35",
        "RESTORE, NEWER_SET_ASIDE, revision 35",
        "RESTORE, NEWER_ON_PEER, revision 40",
        "RESTORE, NEWER_OUT_OF_REACH, refused",
        "RESTORE, WRITE_AFTER_THE_PLAN, refused",
        "RESTORE, OWN_DATA_DIFFERS, refused",
        "RESTORE, DATA_OF_PEER_DIFFERS, refused",
        "RESTORE, CHANGES_ARE_DAMAGED, refused",
        "RESTORE, CHANGES_ARE_MISSING, refused",
        "RESTORE, CHANGES_ARE_SUSPECT, refused",
        "RESTORE, HASHES_DIFFER, refused",
        "RESTORE, SNAPSHOT_IS_DAMAGED, refused",
        "RESTORE, SNAPSHOT_IS_SUSPECT, refused",
        "RESTORE, DESCRIPTION_IS_DAMAGED, refused",
        "RESTORE, NEWEST_CHANGES_ARE_DELETED, refused",
        "RECOVER, ONLY_THE_BACKUP, revision 30",
        "RECOVER, NEWER_IN_OWN_ETCD, revision 35",
        "RECOVER, NEWER_ON_DISK, refused",
        "RECOVER, NEWER_ON_PEER, refused",
        "RECOVER, OWN_DATA_DIFFERS, refused",
        "RECOVER, CHANGES_ARE_DAMAGED, refused",
        "RECOVER, HASHES_DIFFER, refused",
        "RECOVER, NEWEST_CHANGES_ARE_DELETED, refused",
        "VERIFY, ONLY_THE_BACKUP, verified",
        "VERIFY, CLUSTER_HAS_OTHER_KEYS, refused",
        "VERIFY, CHANGES_ARE_DAMAGED, refused",
        "VERIFY, CHANGES_ARE_MISSING, refused",
        "VERIFY, HASHES_DIFFER, refused",
        "VERIFY, HASHES_BEFORE_THE_SNAPSHOT_DIFFER, refused",
        "VERIFY, SNAPSHOT_IS_DAMAGED, refused",
        "VERIFY, DESCRIPTION_IS_DAMAGED, refused"
    })
    void noFailingCallEndsInAWrongSuccess(String command, String situation, String result) throws Exception {
        assertEquals(
                List.of(), COPY.call(getClass(), "wrongResults", directory, KIT.system(), command, situation, result));
    }

    static List<String> wrongResults(
            Path directory, ActorSystem<?> system, String command, String situation, String right) throws Exception {
        try (FailingRun run = new FailingRun(directory, system, Situation.valueOf(situation))) {
            OutsideCalls working = new OutsideCalls(_ -> false);
            assertEquals(right, run.resultOf(Command.valueOf(command), working), run::said);
            assertTrue(working.made().size() > 10, "too few calls were seen: " + working.made());

            List<String> wrong = new ArrayList<>();
            for (Call call : working.made()) {
                String result =
                        run.resultOf(Command.valueOf(command), new OutsideCalls(it -> it.isThisOrRepeats(call)));
                if (!result.equals(right) && !result.equals(FailingRun.REFUSED)) {
                    wrong.add("\n" + result + " after a failure of " + call);
                }
            }
            return wrong;
        }
    }

    /** The disk is full from this look at it on: before the snapshot, before each file of changes, or before the replay. */
    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2, 3})
    void aFullDiskSkipsTheDrillAndSaysNothingAboutTheBackup(int look) throws Exception {
        COPY.call(getClass(), "skipDrill", directory, KIT.system(), look);
    }

    static void skipDrill(Path directory, ActorSystem<?> system, int look) throws Exception {
        try (FailingRun run = new FailingRun(directory, system, Situation.ONLY_THE_BACKUP)) {
            OutsideCalls full = new OutsideCalls(it -> it.isThisOrRepeats(new Call("disk is full", look)));

            assertEquals(FailingRun.REFUSED, run.resultOf(Command.VERIFY, full));
            assertEquals(
                    Optional.of(BackupCase.idOf(10) + ": the keys differ"),
                    run.snapshots().drillNotes().failedDrill());
            assertEquals(FailingRun.VERIFIED, run.resultOf(Command.VERIFY, new OutsideCalls(_ -> false)));
        }
    }

    @ParameterizedTest
    @CsvSource({"true, 20", "false, 30"})
    void theAdviceForChangesThatDoNotFitGivesTheBestDataThatDoes(boolean faultLasts, long revision) throws Exception {
        COPY.call(getClass(), "followAdvice", directory, faultLasts, revision);
    }

    static void followAdvice(Path directory, boolean faultLasts, long revision) throws Exception {
        FailingNode node = new FailingNode(directory, BackupCase.INTACT.create(directory.resolve("store")));
        Predicate<Call> copies = it -> it.name().matches("disk (copy|newOutputStream) .*/changes/.*");

        CommandFailedException refusal = assertThrows(
                CommandFailedException.class, () -> node.restore(RestoreRequest.LATEST, new OutsideCalls(copies)));
        assertTrue(refusal.problem().text().contains("cannot fetch the recorded changes"), refusal::toString);

        node.restore(Advised.by(refusal), new OutsideCalls(copies.and(_ -> faultLasts)));
        node.assertServes(revision);
    }
}
