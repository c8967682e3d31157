package io.etcdaws.platform.os;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CancellationException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("thorough")
class ChildProcessTest {
    private static final Duration LONG = Duration.ofMinutes(1);

    @Test
    void collectsMoreThanThePipesHold() throws IOException {
        ProcessBuilder command = new ProcessBuilder("sh", "-c", "cat; seq 50000 >&2; seq 60000; exit 3");

        ChildProcess.Ended ended = ChildProcess.run(command, LONG, "");

        assertEquals(3, ended.exitCode());
        assertEquals(60000, ended.output().lines().count());
        assertEquals(50000, ended.errors().lines().count());
    }

    @Test
    void anInterruptionKillsTheProgramWithItsChildren(@TempDir Path directory) throws IOException {
        HangingProgram program = HangingProgram.withChild(directory.resolve("hangs"));
        Threads.Task<Boolean> task = Threads.start("job", () -> {
            ProcessBuilder command = new ProcessBuilder(program.file().toString());
            assertThrows(CancellationException.class, () -> ChildProcess.run(command, LONG, ""));
            return Thread.interrupted();
        });
        program.awaitArguments();

        task.cancel();

        assertTrue(task.result().join(), "the thread stays interrupted");
        program.awaitEnd();
    }

    @Test
    void aProgramGetsSigtermFirstAndIsKilledIfItGoesOn() throws IOException {
        ChildProcess child = ChildProcess.start(
                new ProcessBuilder("sh", "-c", "trap 'echo cleaned' TERM; echo; while :; do sleep 600 & wait; done"));
        assertEquals('\n', child.process().getInputStream().read());

        child.close();

        assertEquals(128 + 9, child.process().exitValue());
        assertEquals("cleaned", child.process().inputReader().readLine());
    }
}
