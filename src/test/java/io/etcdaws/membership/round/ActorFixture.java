package io.etcdaws.membership.round;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.OneThread;
import io.etcdaws.membership.round.ports.ReconcilerPorts;
import io.etcdaws.platform.ExitCode;
import io.etcdaws.platform.config.ReconcileSettings.Mode;
import java.util.Optional;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.actor.typed.ActorRef;

/** Tests one actor of a run. The test plays the actor that has asked. */
abstract class ActorFixture extends ReconcilerFixture {
    final RunProgress progress = new RunProgress();
    final TestProbe<ActionOutcome> outcome = OneThread.KIT.createTestProbe();

    ActorRef<RoundObserver.Command> observer(Mode mode) {
        var nobody = new RoundObserver.Subscribers(_ -> {}, _ -> {});
        ReconcilerPorts ports = ports(mode);
        return spawn(RoundObserver.create(
                ports, spawn(ports.sources().metadataReader()), aws.ref(), progress, nobody, Optional.empty()));
    }

    void expectOutcome(ActionOutcome.Ending ending) {
        assertEquals(
                ending, outcome.expectMessageClass(ActionOutcome.GoOn.class).ending());
    }

    void expectLast(ExitCode exitCode, String message) {
        RunResult result = outcome.expectMessageClass(ActionOutcome.Last.class).result();
        assertEquals(exitCode, result.exitCode(), result.message());
        assertTrue(result.message().contains(message), result.message());
    }
}
