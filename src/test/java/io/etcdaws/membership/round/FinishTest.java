package io.etcdaws.membership.round;

import static io.etcdaws.Samples.A;
import static io.etcdaws.Samples.B;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.etcdaws.membership.change.ChangeOutcome;
import io.etcdaws.membership.peersfile.OnChangeCommandRunner;
import io.etcdaws.model.PeerState.NotServing;
import io.etcdaws.model.etcd.InitialCluster.State;
import io.etcdaws.platform.ExitCode;
import io.etcdaws.platform.config.OnChangeCommand;
import io.etcdaws.platform.config.ReconcileSettings.Mode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.apache.pekko.actor.typed.ActorRef;
import org.junit.jupiter.api.Test;

/** Tests that a request to finish waits for the action that is under way. */
class FinishTest extends PeriodicFixture {
    @Test
    void finishesAtOnceWhileNothingIsUnderWay() {
        ActorRef<Reconciler.Command> reconciler = converged();
        reconciler.tell(new Reconciler.Finish());
        assertEnded(ExitCode.DONE, "stopped");
    }

    @Test
    void finishesAfterTheOperatorsCommandThatNobodyWouldRunAgain() {
        withChangeCommand = true;
        ActorRef<Reconciler.Command> reconciler = start(Mode.PERIODIC, THREE_TAGGED);
        expectWrite(State.NEW).replyTo().tell(WRITTEN);
        OnChangeCommandRunner.Execute run = changeCommand.expectMessageClass(OnChangeCommandRunner.Execute.class);
        reconciler.tell(new Reconciler.Finish());
        assertEquals(List.of(), outcomes);
        pass(INTERVAL);
        aws.expectNoMessage(Duration.ZERO);
        run.replyTo().tell(new OnChangeCommand.Result(true, "succeeded"));
        assertEnded(ExitCode.DONE, "stopped");
    }

    @Test
    void finishesAfterTheChangeThatIsUnderWay() {
        ActorRef<Reconciler.Command> reconciler = converged();
        etcd.answer(3, new NotServing());
        scannedLater(THIRD_TERMINATED);
        var apply = expectCheckAndChange();
        reconciler.tell(new Reconciler.Finish());
        assertEquals(List.of(), outcomes);
        apply.replyTo().tell(new ChangeOutcome.Changed(List.of(A, B), "removed"));
        assertEnded(ExitCode.DONE, "stopped");
        assertEquals(1, audits.size());
    }

    @Test
    void releasesALockThatTheDiskGrantsOnlyAfterTheEnd() {
        ActorRef<Reconciler.Command> reconciler = converged();
        List<Runnable> queued = new ArrayList<>();
        disk = queued::add;
        pass(INTERVAL);
        reconciler.tell(new Reconciler.Finish());
        assertEnded(ExitCode.DONE, "stopped");
        queued.removeFirst().run();
        assertFalse(files.locked);
    }
}
