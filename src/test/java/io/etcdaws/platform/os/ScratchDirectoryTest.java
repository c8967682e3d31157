package io.etcdaws.platform.os;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.platform.files.WatchedDisk;
import io.etcdaws.sandbox.machine.ProcessTree;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("thorough")
class ScratchDirectoryTest {
    @TempDir
    Path parent;

    @TempDir
    Path elsewhere;

    /** Runs a program in scratch space, and closes neither. */
    static final class Owner {
        private Owner() {}

        public static void main(String[] arguments) throws IOException {
            Path parent = Path.of(arguments[0]);
            Path secret = Files.writeString(ScratchDirectory.in(parent).path().resolve("secret"), "key");
            // This must not release the lock of the first.
            ScratchDirectory.in(parent).close();
            ChildProcess.start(new ProcessBuilder(arguments[1], secret.toString()))
                    .guarded();
            System.out.println("ready");
            Threads.sleep(Duration.ofMinutes(2));
        }
    }

    private ChildProcess startOwner(HangingProgram program) throws IOException {
        ChildProcess owner = ChildProcess.start(new ProcessBuilder(
                "env",
                "--default-signal",
                System.getProperty("java.home") + "/bin/java",
                "-cp",
                System.getProperty("java.class.path"),
                Owner.class.getName(),
                parent.toString(),
                program.file().toString()));
        assertEquals("ready", owner.process().inputReader().readLine());
        return owner;
    }

    private static void end(ChildProcess owner, String signal) throws IOException {
        ProcessTree.signal(signal, List.of(owner.process().pid()));
        assertFalse(owner.await(Duration.ofMinutes(1), "").errors().contains("Exception"));
    }

    private void assertNothingIsLeft() {
        assertEquals(List.of(), List.of(parent.toFile().list()));
    }

    @ParameterizedTest
    @ValueSource(strings = {"INT", "TERM", "HUP"})
    void aSignalLeavesNeitherFilesNorPrograms(String signal) throws IOException {
        HangingProgram program = HangingProgram.withChild(elsewhere.resolve("etcd"));
        try (ChildProcess owner = startOwner(program)) {
            assertTrue(Files.exists(Path.of(program.awaitArguments())));
            end(owner, signal);
        }
        program.awaitEnd();
        assertNothingIsLeft();
    }

    @Test
    void theNextUserDeletesItOnlyAfterItsOwnerWasKilled() throws IOException {
        HangingProgram program = HangingProgram.alone(elsewhere.resolve("etcd"));
        try (ChildProcess owner = startOwner(program)) {
            Path secret = Path.of(program.awaitArguments());
            ScratchDirectory.in(parent).close();
            end(owner, "KILL");
            assertTrue(Files.exists(secret));
        }
        program.awaitEnd();

        ScratchDirectory.in(parent).close();

        assertNothingIsLeft();
    }

    @Test
    void closesAlthoughAnotherProcessTestsItsLockAtTheLastMoment() throws ReflectiveOperationException {
        assertEquals(List.of("lock"), WatchedDisk.loader().call(getClass(), "closeWhileTheLockReturns", parent));
    }

    /** Returns what is left for the other process. */
    static List<String> closeWhileTheLockReturns(Path parent) throws IOException {
        ScratchDirectory scratch = ScratchDirectory.in(parent);
        File lock = scratch.top().resolve("lock").toFile();
        WatchedDisk disk = new WatchedDisk(parent, "", _ -> assertDoesNotThrow(lock::createNewFile));
        try (disk) {
            scratch.close();
        }
        return List.of(scratch.top().toFile().list());
    }

    @Test
    void isPrivateAndFollowsNoLink() throws IOException {
        Path kept = Files.createDirectories(elsewhere.resolve("files/kept"));
        Path link = Files.createSymbolicLink(parent.resolve("etcd-aws-scratch-link"), elsewhere);

        try (ScratchDirectory scratch = ScratchDirectory.in(parent)) {
            assertEquals("rwx------", PosixFilePermissions.toString(Files.getPosixFilePermissions(scratch.top())));
            Files.createSymbolicLink(scratch.path().resolve("link"), elsewhere);
        }

        assertTrue(Files.exists(kept));
        Files.delete(link);
        assertNothingIsLeft();
    }
}
