package io.etcdaws.membership.round;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.etcdaws.OneThread;
import io.etcdaws.Samples;
import io.etcdaws.membership.peersfile.OnChangeCommandRunner;
import io.etcdaws.membership.peersfile.PeersFileParser;
import io.etcdaws.membership.round.ActionOutcome.Ending;
import io.etcdaws.membership.rules.Scene;
import io.etcdaws.membership.rules.decision.Decision;
import io.etcdaws.membership.rules.decision.DecisionReason;
import io.etcdaws.membership.rules.decision.Rule;
import io.etcdaws.model.Observation;
import io.etcdaws.model.PromotionCheckResult;
import io.etcdaws.model.aws.LifecycleTransition;
import io.etcdaws.model.etcd.InitialCluster.State;
import io.etcdaws.platform.ExitCode;
import io.etcdaws.platform.config.OnChangeCommand;
import io.etcdaws.platform.config.ReconcileSettings.Mode;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.actor.typed.ActorRef;
import org.junit.jupiter.api.Test;

/** Tests how the peers file is put in place, and who gets the other decisions. */
class DecisionExecutorTest extends ActorFixture {
    private static final DecisionReason REASON = Rule.TAG_GROUP.because("a reason");
    private static final Observation SEEN = Scene.of("a").nodes("a not-serving").observation();
    private static final Decision FORM = new Decision.WritePeersFile(
            PeersFileParser.parse(Samples.PEERS_FILE.replace("existing", "new")).orElseThrow(), REASON);

    private final TestProbe<LifecycleHookKeeper.Command> hookKeeper = OneThread.KIT.createTestProbe();
    private final TestProbe<GroupTagger.Answer> tagAnswers = OneThread.KIT.createTestProbe();
    private final TestProbe<PromotionCheckResult> checks = OneThread.KIT.createTestProbe();
    private final TestProbe<DecisionExecutor.Drained> drained = OneThread.KIT.createTestProbe();

    private ActorRef<DecisionExecutor.Command> execute(Mode mode, Decision decision) {
        ActorRef<DecisionExecutor.Command> executor = spawn(DecisionExecutor.create(
                ports(mode), actuators(), hookKeeper.ref(), progress, tagAnswers.ref(), checks.ref()));
        executor.tell(new DecisionExecutor.Execute(decision, SEEN, Map.of(), clock::now, outcome.ref()));
        return executor;
    }

    @Test
    void oneShotModeLetsEtcdStartAfterTheFileAndTheOperatorsCommand() {
        withChangeCommand = true;
        execute(Mode.ONCE, FORM);
        expectWrite(State.NEW).replyTo().tell(WRITTEN);
        var command = changeCommand.expectMessageClass(OnChangeCommandRunner.Execute.class);
        assertEquals(List.of(), files.done);
        command.replyTo().tell(new OnChangeCommand.Result(true, "succeeded"));
        expectLast(ExitCode.DONE, WRITTEN.message());
        assertEquals(List.of("claimed for i-0000000a", "start allowed"), files.done);
    }

    @Test
    void formsNoClusterIfTheMachineWasPausedWhileTheFileWasWritten() {
        execute(Mode.ONCE, FORM);
        clock.forward(Duration.ofMinutes(1));
        expectWrite(State.NEW).replyTo().tell(WRITTEN);
        expectOutcome(Ending.START_PENDING);
        assertEquals(List.of(), files.done);
    }

    @Test
    void periodicModeRepliesBeforeTheCommandEndsButDrainsAfterIt() {
        withChangeCommand = true;
        ActorRef<DecisionExecutor.Command> executor = execute(Mode.PERIODIC, FORM);
        expectWrite(State.NEW).replyTo().tell(WRITTEN);
        expectOutcome(Ending.SETTLING);
        executor.tell(new DecisionExecutor.Drain(drained.ref()));
        drained.expectNoMessage(Duration.ZERO);
        changeCommand
                .expectMessageClass(OnChangeCommandRunner.Execute.class)
                .replyTo()
                .tell(new OnChangeCommand.Result(true, "succeeded"));
        drained.expectMessage(new DecisionExecutor.Drained());
    }

    @Test
    void setsDataAside() {
        execute(Mode.ONCE, new Decision.SetAside(REASON));
        expectOutcome(Ending.DATA_SET_ASIDE);
        assertEquals(List.of("set aside"), files.done);
    }

    @Test
    void notesAStartBeforeItStopsEtcd() {
        execute(Mode.PERIODIC, new Decision.StopEtcd(REASON));
        expectOutcome(Ending.START_PENDING);
        assertEquals(List.of("start allowed", "etcd ended"), files.done);
    }

    @Test
    void forwardsAHookWithTheAddressForTheReply() {
        execute(Mode.PERIODIC, new Decision.CompleteLifecycle(LifecycleTransition.LAUNCHING, REASON));
        hookKeeper.expectMessage(new LifecycleHookKeeper.Complete(LifecycleTransition.LAUNCHING, SEEN, outcome.ref()));
        outcome.expectNoMessage(Duration.ZERO);
    }
}
