package io.etcdaws.sandbox;

import static io.etcdaws.sandbox.Fixtures.converged;
import static io.etcdaws.sandbox.Fixtures.failure;
import static io.etcdaws.sandbox.Fixtures.reporter;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.etcdaws.sandbox.SandboxAction.Verb;
import java.io.ByteArrayInputStream;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class CommandQueueTest {
    private static final SandboxState ELECTING = Fixtures.group(Fixtures.node(1, false), Fixtures.node(2, false));

    private CommandQueue queue = new CommandQueue(reporter(), Optional.empty(), false);

    @Test
    void readsCommandsAndQuitsAtTheEndOfInput() {
        queue.listen(new ByteArrayInputStream("explode\nadd\n".getBytes(StandardCharsets.UTF_8)));
        await().until(() -> next(converged(), 0), SandboxAction.parse("add")::equals);
        await().until(() -> next(converged(), 0), SandboxAction.parse("quit")::equals);
    }

    @Test
    void goesThroughAStoryUntilACommandOfItFails() {
        queue.type("story replace");
        assertEquals(Optional.empty(), next(converged(), 0));
        assertEquals(Verb.SAY, next(converged(), 1).orElseThrow().verb());
        assertEquals(Optional.empty(), queue.next(converged(), Instant.EPOCH, true), "the last command still runs");
        assertEquals(SandboxAction.parse("terminate leader"), next(converged(), 2));
        queue.failed("no node leads");
        assertEquals(Optional.empty(), next(converged(), 3));
        assertEquals(Optional.empty(), next(converged(), 4));
    }

    @ParameterizedTest
    @ValueSource(strings = {"terminate leader", "damage follower", "etcdctl get greeting", "undo shop/"})
    void waitsForAnElectionBeforeACommandThatNeedsALeader(String command) {
        runScript(command, "kill 1");
        assertEquals(Optional.empty(), next(ELECTING, 0));
        assertEquals(Optional.empty(), next(ELECTING, 29));
        assertEquals(SandboxAction.parse(command), next(converged(), 29));
        assertEquals(SandboxAction.parse("kill 1"), next(ELECTING, 29));
    }

    @Test
    void letsThatCommandFailIfNobodyIsElected() {
        runScript("terminate leader");
        assertEquals(Optional.empty(), next(ELECTING, 100));
        assertEquals(SandboxAction.parse("terminate leader"), next(ELECTING, 130));
    }

    @Test
    void continuesWhenTheClusterIsConvergedAndEndsAfterTheLastCommand() {
        runScript("wait voters 3 60s", "add");
        assertEquals(Optional.empty(), next(converged(), 0), "seen before the wait began");
        assertEquals(Optional.empty(), next(SandboxState.EMPTY, 59));
        assertEquals(SandboxAction.parse("add"), next(converged(), 60));
        assertEquals(SandboxAction.parse("quit"), next(converged(), 61));
    }

    @Test
    void doesNotWaitForALostClusterWhoseRestoreHasFailed() {
        runScript("wait voters 3 10m");
        queue.restoreEnded(6, List.of("Looking for data", "no snapshot", "    etcd-aws snapshot list", ""));
        next(ELECTING, 0);
        assertEquals("the restore has failed: no snapshot", failure(() -> next(ELECTING, 1)));
    }

    @Test
    void losesNoInstanceAfterASnapshotThatWasNotSaved() {
        runScript("lose all");
        queue.backupEnded(6);
        assertEquals("the snapshot was not saved", failure(() -> next(converged(), 0)));
        queue.backupEnded(0);
        assertEquals(SandboxAction.parse("lose all"), next(converged(), 1));
    }

    @Test
    void waitsIfOneOfSeveralRestoresHasSucceeded() {
        runScript("wait voters 3 10m");
        queue.restoreEnded(6, List.of("another node restores"));
        queue.restoreEnded(0, List.of("restored"));
        next(ELECTING, 0);
        assertEquals(Optional.empty(), next(ELECTING, 1));
    }

    @Test
    void waitsForTheAutomaticRecoveryAfterAFailedRestore() {
        queue = new CommandQueue(reporter(), Optional.of(SandboxAction.parseScript(List.of("wait converged"))), true);
        queue.restoreEnded(6, List.of("another node restores"));
        next(ELECTING, 0);
        assertEquals(Optional.empty(), next(ELECTING, 1));
    }

    @Test
    void forgetsARestoreThatAServingClusterHasRefused() {
        runScript("wait converged", "kill all", "wait converged");
        queue.restoreEnded(6, List.of("the cluster serves"));
        next(converged(), 0);
        assertEquals(SandboxAction.parse("kill all"), next(converged(), 1));
        next(ELECTING, 2);
        assertEquals(Optional.empty(), next(ELECTING, 3));
    }

    @Test
    void failsAWaitThatTakesTooLong() {
        runScript("wait voters 5 60s");
        next(converged(), 0);
        assertEquals("not converged with 5 voters after 60 s", failure(() -> next(converged(), 60)));
    }

    @Test
    void endsAScriptIfACommandCannotBeCarriedOut() {
        runScript();
        assertEquals("no such node; the script stops", failure(() -> queue.failed("no such node")));
    }

    @Test
    void pauses() {
        runScript("wait 5s", "refresh");
        assertEquals(Optional.empty(), next(SandboxState.EMPTY, 0));
        assertEquals(Optional.empty(), next(SandboxState.EMPTY, 4));
        assertEquals(SandboxAction.parse("refresh"), next(SandboxState.EMPTY, 5));
    }

    private void runScript(String... lines) {
        queue = new CommandQueue(reporter(), Optional.of(SandboxAction.parseScript(List.of(lines))), false);
    }

    private Optional<SandboxAction> next(SandboxState state, long second) {
        return queue.next(state, Instant.ofEpochSecond(second), false);
    }
}
