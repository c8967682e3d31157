package io.etcdaws.membership.round;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.platform.ExitCode;
import io.etcdaws.platform.config.ReconcileSettings.Mode;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import org.apache.pekko.actor.typed.ActorRef;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests that a crash anywhere in a run ends it with exit code 1 and the cause. */
class ReconcilerSupervisorTest extends ReconcilerFixture {
    @BeforeEach
    void acceptTags() {
        groupActions.acceptsTags = true;
    }

    @Test
    void anUnforeseenFailureToReadFilesIsABug() {
        files.failure = Optional.of(new IllegalStateException("unforeseen"));
        spawn(Mode.ONCE);
        assertEnded(ExitCode.BUG, "unforeseen");
    }

    @Test
    void aReadingThatASignalCancelsIsNoBugAndStartsNoEtcd() {
        files.failure = Optional.of(new CancellationException("etcd-aws is stopping"));
        spawn(Mode.ONCE);
        assertEnded(ExitCode.PEERS_FILE, "etcd-aws is stopping");
    }

    @Test
    void anObserverThatCrashesIsABug() {
        endpoints = _ -> {
            throw new IllegalStateException("unforeseen");
        };
        start(ALONE);
        assertEnded(ExitCode.BUG, "unforeseen");
    }

    @Test
    void theCauseOfACrashPassesThroughAllParentsAndTheLockIsReleased() {
        crashing.add(changer);
        start(asJoiner());
        assertTrue(files.locked);
        canBeWritten();
        assertEnded(ExitCode.BUG, "unforeseen");
        assertFalse(files.locked);
    }

    @Test
    void anActorThatStopsByItselfIsABug() {
        stopping.add(aws);
        start(Mode.PERIODIC);
        assertEnded(ExitCode.BUG, "group-scanner stopped unexpectedly");
    }

    @Test
    void stopsWithItsRunAndReportsNoBug() {
        ActorRef<Reconciler.Command> supervisor = start(Mode.PERIODIC, PAIR);
        supervisor.tell(new Reconciler.Finish());
        writer.expectTerminated(supervisor);
        assertEnded(ExitCode.DONE, "stopped");
    }
}
