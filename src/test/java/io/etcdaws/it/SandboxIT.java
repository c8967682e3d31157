package io.etcdaws.it;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.it.Processes.Result;
import io.etcdaws.it.Processes.Running;
import io.etcdaws.it.Tools.Etcd;
import io.etcdaws.sandbox.machine.ProcessTree;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the sandbox from its command line with real etcd, and checks its output, exit and cleanup. */
@Tag("first-hour")
class SandboxIT {
    /** Steps that normally take seconds can take minutes on a busy machine. */
    private static final Duration LIMIT = Duration.ofMinutes(6);

    @TempDir
    private Path directory;

    @Test
    void endsAScriptThatNamesANodeThatIsNotThere() throws IOException {
        Path script = Files.writeString(directory.resolve("script"), "kill 7\nwait 150s\n");
        Result result = start("--nodes", "1", "--script", script.toString()).await(LIMIT);
        assertEquals(6, result.exitCode(), result::toString);
        assertTrue(result.stdout().contains("there is no node '7' in the group; the script stops"), result::toString);
        assertNothingIsLeft();
    }

    @Test
    void endsAtOnceWithTheCauseIfTheRestoreOfALostClusterFails() throws IOException {
        Path script = Files.writeString(
                directory.resolve("script"),
                "wait converged 5m\nlose all\nwait 20s\nrestore newest\nwait voters 1 60m\n");
        Running sandbox = start("--nodes", "1", "--script", script.toString());
        await().atMost(LIMIT).until(() -> Files.readString(sandbox.stdout()).contains("lose node 1"));
        Processes.run("find '" + directory + "' -name snapshots -prune -exec rm -r {} +");

        Result result = sandbox.await(LIMIT);

        assertEquals(6, result.exitCode(), result::toString);
        assertTrue(
                result.stdout().matches("(?s).*the restore has failed: [^\n]*no data to restore.*"), result::toString);
    }

    @Test
    void theStoryOfAMistakeBringsTheKeysBack() throws IOException {
        Path script = Files.writeString(directory.resolve("script"), "wait converged 5m\nstory undo\nwait 1s\n");
        String told = start("--nodes", "1", "--script", script.toString())
                .await(LIMIT)
                .succeeded();
        assertTrue(told.matches("(?s).*deleted shop/plums.*Put back 3 keys.*shop/plums\n[^\n]* 30\n.*"), told);
    }

    @Test
    void anOperatorPracticesWithTheLineForAGroup() throws IOException {
        Path script = Files.writeString(directory.resolve("script"), """
    wait converged 5m
    etcd-aws --group sandbox snapshot save --name practice
    etcd-aws --group sandbox restart-etcd
    lose 1
    lose 2
    wait 10s
    etcd-aws --group sandbox snapshot restore latest
    wait voters 3 5m
    """);

        String told = start("--script", script.toString()).await(LIMIT).succeeded();

        assertTrue(
                told.matches(
                        "(?s).*on your own machine.*exit code 0.*3 of 3.*exit code 0.*which has the newest data.*serves the restored data.*exit code 0.*"),
                told);
        assertNothingIsLeft();
    }

    @Test
    void healsADamagedMemberInItsStoryWhileTheClientWrites() throws IOException {
        String count = "etcdctl endpoint status --write-out=fields\n";
        Path script = Files.writeString(
                directory.resolve("script"), "wait converged 5m\n" + count + "story damage\n" + count);

        Result result = start("--script", script.toString()).await(LIMIT);

        assertEquals(0, result.exitCode(), result::toString);
        assertTrue(result.stdout().contains("rebuild-member"), result::toString);
        assertTrue(result.stdout().contains("set-aside-old-data"), result::toString);
        List<Long> revisions = Pattern.compile("\"Revision\" : (\\d+)")
                .matcher(result.stdout())
                .results()
                .map(it -> Long.valueOf(it.group(1)))
                .toList();
        // etcd-aws itself makes a few revisions, with its lock.
        assertTrue(revisions.getLast() > revisions.getFirst() + 50, result::toString);
    }

    @Test
    void showsAnAutomaticRecoveryWithTheCommandsOfTheManual() throws IOException {
        String commands = Files.readString(Path.of("docs/start/first-hour.md"))
                .replaceFirst("(?s).*```sandbox\n(.*?)```.*", "$1");
        Path script = Files.writeString(directory.resolve("script"), commands);

        String told = start("--nodes", "1", "--automatic-recovery", "--script", script.toString())
                .await(LIMIT)
                .succeeded();

        assertTrue(
                told.matches(
                        "(?s).*node 2: the automatic recovery begins.*serves the restored data.*Recovered automatically at.* hello\n.*"),
                told);
    }

    @Test
    void leavesNothingWhenItIsInterruptedOrKilled() throws IOException {
        for (String signal : List.of("INT", "KILL")) {
            Running sandbox = start("--nodes", "1");
            await().atMost(LIMIT).until(() -> Files.readString(sandbox.stdout()).contains("is the leader"));
            ProcessTree.signal(signal, List.of(sandbox.process().pid()));
            Result result = sandbox.await(Duration.ofSeconds(30));
            assertEquals(signal.equals("INT") ? 130 : 137, result.exitCode(), result::toString);
            await().atMost(Duration.ofSeconds(30)).untilAsserted(this::assertNothingIsLeft);
            assertEquals(
                    signal.equals("KILL"),
                    Files.readString(sandbox.stdout())
                            .endsWith("etcd-aws sandbox was killed; removed its processes and files\n"));
        }
    }

    @Test
    void saysWhatIsWrongBeforeItStartsAnything() throws IOException {
        List<String> plainly = new ArrayList<>(Tools.runJarPlainly());
        plainly.add("sandbox");
        Result noEtcd = Processes.start(directory, "no-etcd", Map.of("PATH", "/nowhere"), plainly)
                .await(LIMIT);
        assertEquals(2, noEtcd.exitCode());
        assertTrue(noEtcd.stderr().startsWith("etcd-aws sandbox: found no etcd on the PATH. Get one"), noEtcd::stderr);
        Path script = Files.writeString(directory.resolve("wrong"), "explode 3\n");
        Result wrong = start("--script", script.toString()).await(LIMIT);
        assertEquals(2, wrong.exitCode());
        assertEquals(
                "etcd-aws sandbox: line 1 of the script: unknown command 'explode 3'. Type help for a list\n",
                wrong.stderr());
        assertNothingIsLeft();
    }

    /** Starts the sandbox in its own temporary directory, which identifies all of its processes. */
    private Running start(String... arguments) throws IOException {
        Path temporary = Files.createDirectories(directory.resolve("tmp"));
        // If the tests run in the background, their processes ignore SIGINT by default.
        List<String> command = new ArrayList<>(List.of("env", "--default-signal=INT"));
        command.addAll(Tools.runJar());
        command.addAll(List.of("sandbox", "--etcd", Etcd.CURRENT.binary("etcd")));
        command.addAll(List.of(arguments));
        Map<String, String> environment = Map.of("JVM_OPTIONS", "-Xmx256m -Djava.io.tmpdir=" + temporary);
        return Processes.start(directory, "sandbox-" + System.nanoTime(), environment, command);
    }

    private void assertNothingIsLeft() {
        Path temporary = directory.resolve("tmp");
        assertEquals(List.of(), List.of(temporary.toFile().list()));
        List<String> left = ProcessHandle.allProcesses()
                .flatMap(process -> process.info().commandLine().stream())
                .filter(line -> line.contains(temporary.toString()))
                .toList();
        assertEquals(List.of(), left);
    }
}
