package io.etcdaws.membership.round;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.OneThread;
import io.etcdaws.platform.ExitCode;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;

/** One actor of a run. The test plays the reconciler, the time limit, and the actor that has asked. */
abstract class ActorFixture extends ReconcilerFixture {
    final TestProbe<Reconciler.Command> reconciler = OneThread.KIT.createTestProbe();
    final TestProbe<TimeLimit.Command> progress = OneThread.KIT.createTestProbe();
    final TestProbe<Outcome> outcome = OneThread.KIT.createTestProbe();

    void expectOutcome(Outcome.Ending ending) {
        assertEquals(ending, outcome.expectMessageClass(Outcome.GoOn.class).ending());
    }

    void expectLast(ExitCode exitCode, String message) {
        RunResult result = outcome.expectMessageClass(Outcome.Last.class).result();
        assertEquals(exitCode, result.exitCode(), result.message());
        assertTrue(result.message().contains(message), result.message());
    }
}
