package io.etcdaws.membership.round;

import static io.etcdaws.Samples.A;
import static io.etcdaws.Samples.B;
import static io.etcdaws.Samples.C;
import static io.etcdaws.Samples.SELF;
import static io.etcdaws.Samples.T0;
import static io.etcdaws.Samples.address;
import static io.etcdaws.Samples.instance;
import static io.etcdaws.Samples.serving;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.etcdaws.membership.observe.GroupScanner;
import io.etcdaws.membership.observe.GroupScanner.LookUp;
import io.etcdaws.membership.observe.GroupScanner.Scan;
import io.etcdaws.model.DataDirectory;
import io.etcdaws.model.Observation;
import io.etcdaws.model.PeerState;
import io.etcdaws.model.PeerState.NotServing;
import io.etcdaws.model.PeerState.Silent;
import io.etcdaws.model.PeersFileState;
import io.etcdaws.model.aws.InstanceId;
import io.etcdaws.model.aws.InstanceState;
import io.etcdaws.model.aws.Sighting;
import io.etcdaws.model.etcd.Address;
import io.etcdaws.platform.ExitCode;
import io.etcdaws.platform.aws.AwsFailure;
import io.etcdaws.platform.aws.AwsFailure.Kind;
import io.etcdaws.platform.aws.AwsFailures;
import io.etcdaws.platform.aws.GroupSource.Instances;
import io.etcdaws.platform.config.ReconcileSettings.Mode;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Tests the requests of a round, and their order. A plan ends with its first observation. */
class ObserverTest extends ReconcilerFixture {
    private static final InstanceId ID_OF_C = instance(3).id();
    private static final List<String> ALL_THREE = List.of("10.0.0.1", "10.0.0.2", "10.0.0.3");

    /** Also asserts that nothing else was asked of AWS. */
    private Observation observed() {
        aws.expectNoMessage(Duration.ZERO);
        return assertEnded(ExitCode.DONE, "planned").observation().orElseThrow();
    }

    @Test
    void scansTheGroupFirstAndAsksNoPeerIfThatFails() {
        start(Mode.PLAN);
        Scan scan = aws.expectMessageClass(Scan.class);
        assertEquals(SELF, scan.node());
        scan.replyTo().tell(new GroupScanner.ScanFailed(AwsFailures.of(Kind.DENIED, "not allowed")));
        assertEnded(ExitCode.AWS, "not allowed");
        assertEquals(List.of(), etcd.asked);
    }

    @Test
    void asksAllPeersAtOnceAndReadsTheDataDirectoryAfterwards() {
        files.data = DataDirectory.EMPTY;
        start(Mode.PLAN, THREE);
        assertEquals(ALL_THREE, etcd.asked);

        etcd.answer(3, new NotServing());
        etcd.answer(1, new NotServing());
        assertEquals(List.of(), outcomes);
        files.data = DataDirectory.UNIDENTIFIED;
        etcd.answer(2, serving(2, B, A, C));

        Observation seen = observed();
        assertEquals(Set.of(address(1), address(2), address(3)), seen.peers().keySet());
        assertEquals(THREE, seen.group());
        assertEquals(DataDirectory.UNIDENTIFIED, seen.dataDirectory());
        assertEquals(PeersFileState.MISSING, seen.peersFile());
        assertEquals(3, seen.sightings().size(), "the group holds all members, so none is looked up");
    }

    @Test
    void aPeerIsSilentAtItsDeadlineAndItsLateAnswerIsIgnored() {
        etcd.answer(1, new NotServing());
        start(PAIR);
        pass(PROBE_TIMEOUT.minusMillis(1));
        assertEquals(List.of(), rounds);
        pass(Duration.ofMillis(1));
        Observation seen = rounds.get(0).observation().orElseThrow();
        assertInstanceOf(Silent.class, seen.peers().get(address(2)));
        etcd.answer(2, new NotServing());
        assertEquals(1, rounds.size());
        aws.expectNoMessage(Duration.ZERO);
    }

    @Test
    void asksAMemberOutsideTheGroupAsSoonAsItIsKnownAndLooksItUpLast() {
        start(Mode.PLAN, PAIR);
        etcd.answer(2, serving(2, A, B, C));
        assertEquals(ALL_THREE, etcd.asked);
        etcd.answer(1, serving(1, A, B, C));
        aws.expectNoMessage(Duration.ZERO);
        etcd.answer(3, new NotServing());
        assertEquals(ALL_THREE, etcd.asked);

        LookUp lookUp = aws.expectMessageClass(LookUp.class);
        assertEquals(new LookUp(SELF, Set.of(ID_OF_C), Set.of(), lookUp.replyTo()), lookUp);
        assertEquals(List.of(), outcomes);
        lookUp.replyTo().tell(new GroupScanner.LookedUp(new Instances(Map.of(), Map.of()), T0.plusSeconds(1)));

        Sighting notFound = Sighting.once(Optional.of(ID_OF_C), InstanceState.NOT_FOUND, false, T0.plusSeconds(1));
        assertEquals(notFound, observed().sightings().get(C.id()));
        assertEquals(new NotServing(), observed().peers().get(address(3)));
    }

    @Test
    void aFailedLookUpFailsTheRound() {
        asJoiner();
        start(Mode.PLAN, PAIR);
        AwsFailure failure = AwsFailures.of(Kind.UNREACHABLE, "no answer");
        aws.expectMessageClass(LookUp.class).replyTo().tell(new GroupScanner.LookUpFailed(failure));
        assertEnded(ExitCode.AWS, "no answer");
    }

    @Test
    void aFailedProbeDoesNotProveAbsence() {
        etcd.breaks = true;
        start(Mode.PLAN, PAIR);
        Map<Address, PeerState> peers = observed().peers();
        assertEquals(2, peers.size());
        peers.values().forEach(state -> assertInstanceOf(Silent.class, state));
    }
}
