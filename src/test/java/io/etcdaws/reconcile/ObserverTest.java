package io.etcdaws.reconcile;

import static io.etcdaws.Samples.A;
import static io.etcdaws.Samples.B;
import static io.etcdaws.Samples.C;
import static io.etcdaws.Samples.SELF;
import static io.etcdaws.Samples.T0;
import static io.etcdaws.Samples.address;
import static io.etcdaws.Samples.group;
import static io.etcdaws.Samples.instance;
import static io.etcdaws.Samples.serving;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.etcdaws.OneThread;
import io.etcdaws.Samples;
import io.etcdaws.aws.AwsFailure;
import io.etcdaws.aws.AwsFailure.Kind;
import io.etcdaws.aws.AwsFailures;
import io.etcdaws.aws.GroupScanner;
import io.etcdaws.aws.GroupScanner.Depth;
import io.etcdaws.aws.GroupScanner.LookUp;
import io.etcdaws.aws.GroupScanner.Scan;
import io.etcdaws.membership.DataDirectory;
import io.etcdaws.membership.Group;
import io.etcdaws.membership.InstanceId;
import io.etcdaws.membership.InstanceState;
import io.etcdaws.membership.MemberId;
import io.etcdaws.membership.PeerState.NotServing;
import io.etcdaws.membership.PeerState.Silent;
import io.etcdaws.membership.PeersFileState;
import io.etcdaws.membership.Policy.Role;
import io.etcdaws.membership.Recheck;
import io.etcdaws.membership.Sighting;
import io.etcdaws.reconcile.Observer.ObservationFailed;
import io.etcdaws.reconcile.Observer.Observed;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.apache.pekko.actor.testkit.typed.javadsl.ManualTime;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.actor.typed.ActorRef;
import org.junit.jupiter.api.Test;

class ObserverTest {
    private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(2);
    private static final Group THREE = group(instance(1), instance(2), instance(3));
    private static final Group TWO = group(instance(1), instance(2));
    private static final InstanceId ID_OF_C = new InstanceId("i-0000000c");

    private final ManualTime time = ManualTime.get(OneThread.KIT.system());
    private final TestProbe<GroupScanner.Command> aws = OneThread.KIT.createTestProbe();
    private final TestProbe<Observer.Reply> caller = OneThread.KIT.createTestProbe();
    private final FakePeers etcd = new FakePeers();
    private DataDirectory data = DataDirectory.EMPTY;

    @Test
    void readsTheDataDirectoryAfterThePeersHaveAnswered() {
        etcd.answer(1, new NotServing());
        spawn();
        data = DataDirectory.UNIDENTIFIED;
        scanned(group(instance(1)));
        assertEquals(DataDirectory.UNIDENTIFIED, observed().observation().dataDirectory());
    }

    private ActorRef<Observer.Command> spawn() {
        return OneThread.KIT.spawn(Observer.create(
                new Observer.Sources(aws.ref(), etcd.client(), PROBE_TIMEOUT),
                SELF,
                new ObservationDraft(
                        SELF,
                        Samples.policy(Role.MEMBER, true),
                        Situation.blank(),
                        Samples::endpoint,
                        Duration.ofSeconds(2),
                        Memory.blank()),
                Recheck.NONE,
                () -> CompletableFuture.completedFuture(
                        new LocalFiles.Found(data, Optional.empty(), Optional.empty(), false, Optional.empty())),
                Depth.LIGHT,
                Optional.empty(),
                () -> T0,
                caller.ref()));
    }

    private void scanned(Group group) {
        aws.expectMessageClass(Scan.class).replyTo().tell(new GroupScanner.Scanned(group, T0));
    }

    private Observed observed() {
        return caller.expectMessageClass(Observed.class);
    }

    private void nothingMore() {
        time.timePasses(Duration.ofMinutes(1));
        caller.expectNoMessage(Duration.ZERO);
        aws.expectNoMessage(Duration.ZERO);
    }

    @Test
    void scansTheGroupFirstWithTheRequestedDepth() {
        spawn();
        Scan scan = aws.expectMessageClass(Scan.class);
        assertEquals(SELF, scan.node());
        assertEquals(Depth.LIGHT, scan.depth());
        assertEquals(List.of(), etcd.asked);
    }

    @Test
    void asksAllPeersWithoutWaitingForAnyOfThem() {
        ActorRef<Observer.Command> observer = spawn();
        scanned(THREE);
        assertEquals(List.of("10.0.0.1", "10.0.0.2", "10.0.0.3"), etcd.asked);

        etcd.answer(3, new NotServing());
        etcd.answer(1, new NotServing());
        caller.expectNoMessage(Duration.ZERO);
        etcd.answer(2, new NotServing());

        Observed observed = observed();
        assertEquals(
                Set.of(address(1), address(2), address(3)),
                observed.observation().peers().keySet());
        assertEquals(observed.observation().peers().keySet(), observed.asked().keySet());
        assertEquals(THREE, observed.observation().group());
        assertEquals(DataDirectory.EMPTY, observed.observation().dataDirectory());
        assertEquals(PeersFileState.MISSING, observed.observation().peersFile());
        assertEquals(1, observed.memory().groupScans());
        caller.expectTerminated(observer);
        nothingMore();
    }

    @Test
    void aPeerThatDoesNotAnswerIsSilentAtItsDeadline() {
        spawn();
        etcd.answer(1, new NotServing());
        scanned(TWO);
        time.expectNoMessageFor(PROBE_TIMEOUT.minusMillis(1), caller);
        time.timePasses(Duration.ofMillis(1));
        assertInstanceOf(Silent.class, observed().observation().peers().get(address(2)));
        etcd.answer(2, new NotServing());
        nothingMore();
    }

    @Test
    void asksMembersOutsideTheGroupAsSoonAsTheyAreKnown() {
        spawn();
        scanned(TWO);
        etcd.answer(2, serving(2, A, B, C));
        assertEquals(List.of("10.0.0.1", "10.0.0.2", "10.0.0.3"), etcd.asked);

        etcd.answer(1, serving(1, A, B, C));
        caller.expectNoMessage(Duration.ZERO);
        aws.expectNoMessage(Duration.ZERO);
        etcd.answer(3, new NotServing());

        assertEquals(3, etcd.asked.size());
        assertEquals(Set.of(ID_OF_C), aws.expectMessageClass(LookUp.class).ids());
    }

    @Test
    void looksUpTheInstancesOfMembersThatTheGroupDoesNotHold() {
        ActorRef<Observer.Command> observer = spawn();
        etcd.answer(1, serving(1, A, B, C));
        etcd.answer(2, serving(2, A, B, C));
        etcd.answer(3, new NotServing());
        scanned(TWO);

        LookUp lookUp = aws.expectMessageClass(LookUp.class);
        assertEquals(new LookUp(SELF, Set.of(ID_OF_C), Set.of(), lookUp.replyTo()), lookUp);
        caller.expectNoMessage(Duration.ZERO);
        lookUp.replyTo().tell(new GroupScanner.LookedUp(Map.of(), Map.of(), T0.plusSeconds(1)));

        assertEquals(
                Sighting.once(Optional.of(ID_OF_C), InstanceState.NOT_FOUND, false, T0.plusSeconds(1)),
                observed().observation().sightings().get(new MemberId(3)));
        caller.expectTerminated(observer);
        nothingMore();
    }

    @Test
    void looksNothingUpIfTheGroupHoldsAllMembers() {
        spawn();
        etcd.answer(1, serving(1, A, B));
        etcd.answer(2, serving(2, A, B));
        scanned(TWO);
        assertEquals(2, observed().observation().sightings().size());
        nothingMore();
    }

    @Test
    void aFailedScanIsReportedOnceAndEndsTheRound() {
        ActorRef<Observer.Command> observer = spawn();
        AwsFailure failure = AwsFailures.of(Kind.DENIED, "not allowed");
        aws.expectMessageClass(Scan.class).replyTo().tell(new GroupScanner.ScanFailed(failure));
        assertEquals(new ObservationFailed(failure), caller.receiveMessage());
        caller.expectTerminated(observer);
        assertEquals(List.of(), etcd.asked);
        nothingMore();
    }

    @Test
    void aFailedLookUpIsReportedOnceAndEndsTheRound() {
        ActorRef<Observer.Command> observer = spawn();
        etcd.answer(1, serving(1, A, B, C));
        etcd.answer(2, serving(2, A, B, C));
        etcd.answer(3, new NotServing());
        scanned(TWO);
        AwsFailure failure = AwsFailures.of(Kind.UNREACHABLE, "no answer");
        aws.expectMessageClass(LookUp.class).replyTo().tell(new GroupScanner.LookUpFailed(failure));
        assertEquals(new ObservationFailed(failure), caller.receiveMessage());
        caller.expectTerminated(observer);
        nothingMore();
    }

    @Test
    void aFailedProbeDoesNotProveAbsence() {
        etcd.breaks = true;
        ActorRef<Observer.Command> observer = spawn();
        scanned(TWO);
        Observed observed = (Observed) caller.receiveMessage();
        observed.observation().peers().values().forEach(state -> assertInstanceOf(Silent.class, state));
        caller.expectTerminated(observer);
        nothingMore();
    }
}
