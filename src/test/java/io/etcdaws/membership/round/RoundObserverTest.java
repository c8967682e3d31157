package io.etcdaws.membership.round;

import static io.etcdaws.Samples.A;
import static io.etcdaws.Samples.B;
import static io.etcdaws.Samples.C;
import static io.etcdaws.Samples.M0;
import static io.etcdaws.Samples.SELF;
import static io.etcdaws.Samples.address;
import static io.etcdaws.Samples.endpoint;
import static io.etcdaws.Samples.instance;
import static io.etcdaws.Samples.serving;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.etcdaws.OneThread;
import io.etcdaws.Samples;
import io.etcdaws.membership.observe.GroupScanner;
import io.etcdaws.membership.observe.GroupScanner.Depth;
import io.etcdaws.membership.observe.GroupScanner.LookUp;
import io.etcdaws.membership.observe.GroupScanner.Scan;
import io.etcdaws.membership.observe.PeerProber;
import io.etcdaws.membership.observe.PeerProber.Probe;
import io.etcdaws.membership.observe.TerminationNoticeWatcher;
import io.etcdaws.membership.rules.LastHealthyPeers;
import io.etcdaws.membership.rules.Lines;
import io.etcdaws.model.DataDirectory;
import io.etcdaws.model.Observation;
import io.etcdaws.model.PeerState;
import io.etcdaws.model.PeerState.NotServing;
import io.etcdaws.model.PeerState.Silent;
import io.etcdaws.model.PeersFileState;
import io.etcdaws.model.ScalingGroup;
import io.etcdaws.model.aws.InstanceId;
import io.etcdaws.model.aws.InstanceSighting;
import io.etcdaws.model.aws.InstanceState;
import io.etcdaws.model.aws.TerminationNotice;
import io.etcdaws.model.etcd.HostAddress;
import io.etcdaws.platform.aws.AwsCallException;
import io.etcdaws.platform.aws.AwsCallException.Kind;
import io.etcdaws.platform.aws.AwsFailures;
import io.etcdaws.platform.aws.GroupSource.Instances;
import io.etcdaws.platform.config.ReconcileSettings.Mode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.PostStop;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.Test;

/** Tests the requests of an observation, their order, and the life of the probers. */
class RoundObserverTest extends ActorFixture {
    private static final InstanceId ID_OF_C = instance(3).id();
    private static final List<String> ALL_THREE = List.of("10.0.0.1", "10.0.0.2", "10.0.0.3");

    private final TestProbe<RoundObserver.Reply> replies = OneThread.KIT.createTestProbe();
    private final TestProbe<Probe> second = OneThread.KIT.createTestProbe();
    private final List<String> lives = new ArrayList<>();
    private final ActorRef<RoundObserver.Command> observer = observer(Mode.ONCE);
    private boolean isIdentified;

    private void request(Optional<Observation> last) {
        observer.tell(new RoundObserver.Observe(
                GroupObservationHistory.blank(),
                last,
                Depth.FULL,
                Optional.empty(),
                LastHealthyPeers.NONE,
                Set.of(),
                replies.ref()));
        if (!isIdentified) {
            identified();
            isIdentified = true;
        }
    }

    private void observe(ScalingGroup group) {
        request(Optional.empty());
        scanned(group, Depth.FULL);
    }

    /** Also asserts that nothing else was asked of AWS. */
    private Observation observed() {
        aws.expectNoMessage(Duration.ZERO);
        return Findings.inFirstRound(
                replies.expectMessageClass(RoundObserver.Found.class).findings());
    }

    @Test
    void scansTheGroupFirstAndAsksNoPeerIfThatFails() {
        request(Optional.empty());
        Scan scan = aws.expectMessageClass(Scan.class);
        assertEquals(SELF, scan.node());
        AwsCallException failure = AwsFailures.of(Kind.DENIED, "not allowed");
        scan.replyTo().tell(new GroupScanner.CallFailed(failure));
        replies.expectMessage(new RoundObserver.Failed(RunResult.of(failure), Optional.empty()));
        assertEquals(List.of(), etcd.asked);
    }

    @Test
    void asksAllPeersAtOnceAndReadsTheDataDirectoryAfterwards() {
        files.data = DataDirectory.EMPTY;
        observe(THREE);
        assertEquals(ALL_THREE, etcd.asked);

        etcd.answer(3, new NotServing());
        etcd.answer(1, new NotServing());
        replies.expectNoMessage(Duration.ZERO);
        files.data = DataDirectory.UNIDENTIFIED;
        etcd.answer(2, serving(2, B, A, C));

        Observation seen = observed();
        assertEquals(Set.of(address(1), address(2), address(3)), seen.peers().keySet());
        assertEquals(THREE, seen.group());
        assertEquals(DataDirectory.UNIDENTIFIED, seen.dataDirectory());
        assertEquals(PeersFileState.MISSING, seen.files().peersFile());
        assertEquals(3, Samples.sightings(seen).size(), "the group holds all members, so none is looked up");
    }

    @Test
    void notesEachStepForTheMessageOfATimeout() {
        request(Optional.empty());
        assertWaitsFor(FirstDecisionBlocker.AWS);
        scanned(ALONE);
        assertWaitsFor(FirstDecisionBlocker.PEERS);
        disk = _ -> {};
        etcd.answer(1, serving(1, A, A));
        assertWaitsFor(FirstDecisionBlocker.DISK);
    }

    private void assertWaitsFor(FirstDecisionBlocker blocker) {
        assertEquals(RunResult.timedOutUndecided(TIMEOUT, blocker), progress.timedOutAfter(TIMEOUT));
    }

    @Test
    void aGroupWithoutTagWaitsOnlyBrieflyForTheOtherIpFamily() {
        etcd.answer(1, new NotServing());
        var real = probers;
        probers = peer -> peer.address().isIpv6() ? played() : real.apply(peer);
        observe(Samples.group(Lines.instance("a InService running fd00::1")));
        second.receiveMessage();

        pass(Duration.ofSeconds(2));

        assertEquals(Set.of(address(1)), observed().peers().keySet());
    }

    @Test
    void aPeerIsSilentAtItsDeadlineAndItsLateAnswerIsIgnored() {
        etcd.answer(1, new NotServing());
        observe(PAIR);
        pass(PROBE_TIMEOUT.minusMillis(1));
        replies.expectNoMessage(Duration.ZERO);
        pass(Duration.ofMillis(1));
        assertInstanceOf(Silent.class, observed().peers().get(address(2)));
        etcd.answer(2, new NotServing());
        replies.expectNoMessage(Duration.ZERO);
    }

    @Test
    void asksAMemberOutsideTheGroupAsSoonAsItIsKnownAndLooksItUpLast() {
        observe(PAIR);
        etcd.answer(2, serving(2, A, B, C));
        assertEquals(ALL_THREE, etcd.asked);
        etcd.answer(1, serving(1, A, B, C));
        aws.expectNoMessage(Duration.ZERO);
        etcd.answer(3, new NotServing());
        assertEquals(ALL_THREE, etcd.asked);

        LookUp lookUp = aws.expectMessageClass(LookUp.class);
        assertEquals(new LookUp(SELF, Set.of(ID_OF_C), Set.of(), lookUp.replyTo()), lookUp);
        replies.expectNoMessage(Duration.ZERO);
        lookUp.replyTo()
                .tell(new GroupScanner.LookedUp(new Instances(Map.of(), Map.of()), M0.plus(Duration.ofSeconds(1))));

        Observation seen = observed();
        InstanceSighting notFound = InstanceSighting.once(
                Optional.of(ID_OF_C), InstanceState.NOT_FOUND, false, M0.plus(Duration.ofSeconds(1)));
        assertEquals(notFound, Samples.sightings(seen).get(C.id()));
        assertEquals(new NotServing(), seen.peers().get(address(3)));
    }

    @Test
    void aFailedLookUpFailsTheObservation() {
        asJoiner();
        observe(PAIR);
        AwsCallException failure = AwsFailures.of(Kind.UNREACHABLE, "no answer");
        aws.expectMessageClass(LookUp.class).replyTo().tell(new GroupScanner.CallFailed(failure));
        replies.expectMessage(new RoundObserver.Failed(RunResult.of(failure), Optional.empty()));
    }

    @Test
    void withTheLastGroupItLooksNothingUpAndTakesNoMemberForGone() {
        asJoiner();
        observe(PAIR);
        aws.expectMessageClass(LookUp.class)
                .replyTo()
                .tell(new GroupScanner.LookedUp(new Instances(Map.of(), Map.of()), M0));
        Observation last = observed();
        notices.tell(new TerminationNoticeWatcher.Noticed(
                Optional.of(new TerminationNotice(TerminationNotice.Kind.INTERRUPTED, "a notice"))));

        request(Optional.of(last));
        scanFails(Kind.UNREACHABLE);
        assertEquals(Optional.empty(), observed().sightingOf(C));
    }

    @Test
    void aFailedProbeDoesNotProveAbsence() {
        etcd.breaks = true;
        observe(PAIR);
        Map<HostAddress, PeerState> peers = observed().peers();
        assertEquals(2, peers.size());
        peers.values().forEach(state -> assertInstanceOf(Silent.class, state));
    }

    @Test
    void keepsOneProberForAPeerUntilThePeerIsGone() {
        playSecondProber();
        for (int round = 0; round < 2; round++) {
            observe(PAIR);
            answer(second.receiveMessage(), new NotServing());
        }
        assertEquals(List.of("started"), lives);

        observe(ALONE);
        assertEquals(List.of("started", "stopped"), lives);

        observe(PAIR);
        assertEquals(List.of("started", "stopped", "started"), lives);
    }

    @Test
    void aResultCountsOnlyOnceAndOnlyForItsOwnObservation() {
        playSecondProber();
        observe(PAIR);
        Probe first = second.receiveMessage();
        answer(first, new Silent("first"));
        answer(first, new NotServing());
        assertEquals(new Silent("first"), observed().peers().get(address(2)));

        observe(PAIR);
        answer(first, new NotServing());
        answer(second.receiveMessage(), new Silent("second"));
        assertEquals(new Silent("second"), observed().peers().get(address(2)));
    }

    private void playSecondProber() {
        etcd.answer(1, new NotServing());
        var real = probers;
        probers = peer -> peer.address().equals(address(2)) ? played() : real.apply(peer);
    }

    private Behavior<PeerProber.Command> played() {
        lives.add("started");
        return Behaviors.receive(PeerProber.Command.class)
                .onMessage(Probe.class, probe -> {
                    second.ref().tell(probe);
                    return Behaviors.same();
                })
                .onSignal(PostStop.class, _ -> {
                    lives.add("stopped");
                    return Behaviors.same();
                })
                .build();
    }

    private static void answer(Probe probe, PeerState state) {
        probe.replyTo().tell(new PeerProber.Result(probe.id(), endpoint(address(2)), state));
    }
}
