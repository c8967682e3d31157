package io.etcdaws.membership.peersfile;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.OneThread;
import io.etcdaws.membership.peersfile.OnChangeCommandRunner.Command;
import io.etcdaws.membership.peersfile.OnChangeCommandRunner.Execute;
import io.etcdaws.model.ObservationText;
import io.etcdaws.platform.config.OnChangeCommand;
import io.etcdaws.platform.config.OnChangeCommand.Result;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.actor.typed.ActorRef;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

class ChangeCommandTest {
    private static final Duration LONG = Duration.ofMinutes(1);
    private static final Duration SHORT = Duration.ofMillis(700);
    private static final Path PEERS_FILE = Path.of("/etc/peers");

    @TempDir
    Path folder;

    private final TestProbe<Result> results = OneThread.KIT.createTestProbe();

    @Test
    void reportsTheExitCodeAndBothOutputs() {
        runner("echo out; echo err >&2; exit 3").tell(new Execute(results.ref()));
        assertFailed("failed with exit code 3 after [^:]+: out\nerr", results.receiveMessage(LONG));
    }

    @Test
    void passesThePathAndAnEmptyInput() {
        Result result = run(LONG, "cat; echo $ETCD_AWS_PEERS_FILE_PATH $HOME; exit 1");
        assertFailed(".*: /etc/peers " + Pattern.quote(System.getenv("HOME")), result);
    }

    @Test
    void involvesNoShell() {
        assertFailed(
                ".*\\$HOME; exit 0.*", execution(LONG, "cat", "$HOME; exit 0").run());
    }

    @Test
    void keepsOnlyTheEndOfALongOutput() {
        assertFailed("[^:]+: ….{1,2034}100000\nthe end", run(LONG, "seq 1 100000; echo the end; exit 1"));
    }

    @Test
    void endsTheWholeTreeAtTheDeadline() throws IOException {
        Result result = run(SHORT, "echo begun; " + endlessTree());
        assertFailed("timed out and was killed after " + ObservationText.duration(SHORT) + ": begun", result);
        awaitEnd();
    }

    @Test
    void killsACommandWithEndlessOutput() {
        assertFailed("timed out .*", run(SHORT, "while :; do echo more; done"));
    }

    @Test
    @Timeout(30)
    void doesNotWaitForADaemonThatTheCommandLeavesRunning() throws IOException {
        Result result = run(LONG, "sleep 600 & echo $! > " + pidFile() + "; echo done; exit 1");
        assertFailed("failed with exit code 1 .*: done", result);
        ProcessHandle daemon = ProcessHandle.of(pid()).orElseThrow();
        assertTrue(daemon.isAlive());
        daemon.destroyForcibly();
    }

    @Test
    void namesAProgramThatCannotBeStarted() {
        assertFailed(
                "could not be started: .*/no/such/program.*",
                execution(LONG, "/no/such/program").run());
    }

    @Test
    void runsOnceMoreForAllChangesThatCameMeanwhile() throws IOException {
        ActorRef<Command> runner =
                runner("cd " + folder + "; echo start >> log; until [ -e go ]; do sleep 0.01; done; echo end >> log");
        for (int change = 0; change < 3; change++) {
            runner.tell(new Execute(results.ref()));
        }
        results.expectNoMessage(Duration.ZERO);
        Files.createFile(folder.resolve("go"));
        results.receiveSeveralMessages(3, LONG).forEach(result -> assertTrue(result.succeeded()));
        assertEquals(List.of("start", "end", "start", "end"), Files.readAllLines(folder.resolve("log")));
    }

    @Test
    void isEndedWithItsRunner() throws IOException {
        ActorRef<Command> runner = runner(endlessTree());
        runner.tell(new Execute(results.ref()));
        awaitStart();
        OneThread.KIT.stop(runner);
        awaitEnd();
    }

    @Test
    void isEndedWithTheProgramThatRunsIt() throws Exception {
        Process program = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-cp",
                        System.getProperty("java.class.path"),
                        Program.class.getName(),
                        endlessTree())
                .redirectErrorStream(true)
                .start();
        try {
            awaitStart();
            program.destroy();
            assertTrue(program.waitFor(10, TimeUnit.SECONDS));
            awaitEnd();
        } finally {
            program.destroyForcibly();
        }
    }

    /** Runs a script as a command whose deadline is far away. */
    static final class Program {
        private Program() {}

        public static void main(String[] script) {
            run(LONG, script[0]);
        }
    }

    @Test
    void aCancelledCommandNeverStarts() {
        OnChangeCommandProcess execution = execution(LONG, "touch", pidFile().toString());
        Thread.currentThread().interrupt();
        Result result = execution.run();
        assertTrue(Thread.interrupted());
        assertFailed("was cancelled.*", result);
        assertFalse(Files.exists(pidFile()));
    }

    private static Result run(Duration deadline, String script) {
        return execution(deadline, "sh", "-c", script).run();
    }

    private static OnChangeCommandProcess execution(Duration deadline, String... argv) {
        return new OnChangeCommandProcess(new OnChangeCommand(List.of(argv), deadline, PEERS_FILE));
    }

    private static ActorRef<Command> runner(String script) {
        OnChangeCommand command = new OnChangeCommand(List.of("sh", "-c", script), LONG, PEERS_FILE);
        return OneThread.KIT.spawn(OnChangeCommandRunner.create(command));
    }

    private static void assertFailed(String pattern, Result result) {
        assertFalse(result.succeeded());
        assertTrue(result.description().matches("(?s)" + pattern), result.description());
    }

    /** A script whose child process writes the pid file. Neither of them exits. */
    private String endlessTree() {
        return "sh -c 'echo $$ > " + pidFile() + "; sleep 600'; sleep 600";
    }

    private void awaitStart() {
        Awaitility.await().until(() -> Files.exists(pidFile()) && Files.size(pidFile()) > 0);
    }

    private Path pidFile() {
        return folder.resolve("pid");
    }

    private long pid() throws IOException {
        return Long.parseLong(Files.readString(pidFile()).strip());
    }

    private void awaitEnd() throws IOException {
        long pid = pid();
        Awaitility.await()
                .until(() -> ProcessHandle.of(pid).map(it -> !it.isAlive()).orElse(true));
    }
}
