package io.etcdaws.membership.round;

import static io.etcdaws.Samples.address;
import static io.etcdaws.Samples.endpoint;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.etcdaws.OneThread;
import io.etcdaws.membership.observe.PeerProber;
import io.etcdaws.membership.observe.PeerProber.Probe;
import io.etcdaws.model.PeerState;
import io.etcdaws.model.PeerState.NotServing;
import io.etcdaws.model.PeerState.Silent;
import io.etcdaws.platform.ExitCode;
import io.etcdaws.platform.config.ReconcileSettings.Mode;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.PostStop;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests how the reconciler starts, hears and stops its probers. The test plays the prober of the second node. */
class ProbersTest extends ReconcilerFixture {
    private final TestProbe<Probe> second = OneThread.KIT.createTestProbe();
    private final List<String> lives = new ArrayList<>();
    private boolean crashing;

    @BeforeEach
    void playsTheSecondProber() {
        etcd.answer(1, new NotServing());
        var real = probers;
        probers = peer -> peer.address().equals(address(2)) ? played() : real.apply(peer);
    }

    private Behavior<PeerProber.Command> played() {
        lives.add("started");
        return Behaviors.receive(PeerProber.Command.class)
                .onMessage(Probe.class, probe -> {
                    if (crashing) {
                        throw new IllegalStateException("unforeseen");
                    }
                    second.ref().tell(probe);
                    return Behaviors.same();
                })
                .onSignal(PostStop.class, stopped -> {
                    lives.add("stopped");
                    return Behaviors.same();
                })
                .build();
    }

    private static void answer(Probe probe, PeerState state) {
        probe.replyTo().tell(new PeerProber.Result(probe.id(), endpoint(address(2)), state));
    }

    private PeerState secondIn(int round) {
        return Objects.requireNonNull(
                rounds.get(round).observation().orElseThrow().peers().get(address(2)));
    }

    @Test
    void keepsOneProberForAPeerUntilThePeerIsGone() {
        start(PAIR);
        answer(second.receiveMessage(), new NotServing());
        scannedAfter(PAUSES.get(0), PAIR);
        answer(second.receiveMessage(), new NotServing());
        assertEquals(List.of("started"), lives);

        scannedAfter(PAUSES.get(1), halfAGroup());
        assertEquals(List.of("started", "stopped"), lives);

        scannedAfter(PAUSES.get(2), PAIR);
        answer(second.receiveMessage(), new NotServing());
        assertEquals(List.of("started", "stopped", "started"), lives);
        assertEquals(new NotServing(), secondIn(3));
    }

    @Test
    void stopsItsProbersWhenTheRunEnds() {
        start(Mode.PERIODIC, PAIR).tell(new Reconciler.Finish());
        assertEnded(ExitCode.DONE, "stopped");
        assertEquals(List.of("started", "stopped"), lives);
    }

    @Test
    void aResultCountsOnlyOnceAndOnlyForItsOwnRound() {
        start(PAIR);
        Probe first = second.receiveMessage();
        answer(first, new Silent("first"));
        answer(first, new NotServing());
        scannedAfter(PAUSES.get(0), PAIR);
        answer(first, new NotServing());
        assertEquals(1, rounds.size());

        answer(second.receiveMessage(), new Silent("second"));
        assertEquals(new Silent("second"), secondIn(1));
    }

    @Test
    void aPeerWhoseProberCrashesIsSilentAndGetsANewOne() {
        crashing = true;
        start(PAIR);
        assertInstanceOf(Silent.class, secondIn(0));
        assertEquals(List.of(), outcomes);

        crashing = false;
        scannedAfter(PAUSES.get(0), PAIR);
        answer(second.receiveMessage(), new NotServing());
        assertEquals(new NotServing(), secondIn(1));
    }

    @Test
    void anErrorInAHandlerEndsTheRunWithItsCause() {
        probers = peer -> {
            throw new IllegalStateException("unforeseen");
        };
        start(PAIR);
        assertEnded(ExitCode.BUG, "unforeseen");
    }
}
