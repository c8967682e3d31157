package io.etcdaws.membership.round;

import static io.etcdaws.Samples.A;
import static io.etcdaws.Samples.C;
import static io.etcdaws.Samples.M0;
import static io.etcdaws.Samples.SELF;
import static io.etcdaws.Samples.address;
import static io.etcdaws.Samples.group;
import static io.etcdaws.Samples.instance;
import static io.etcdaws.Samples.member;
import static io.etcdaws.Samples.serving;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.Samples;
import io.etcdaws.membership.observe.EarlierBackupSource;
import io.etcdaws.membership.round.ObservationDraft.LookUps;
import io.etcdaws.membership.rules.Lines;
import io.etcdaws.model.DecisionPolicy.Role;
import io.etcdaws.model.Observation;
import io.etcdaws.model.PeerState;
import io.etcdaws.model.PeerState.NotServing;
import io.etcdaws.model.PeerState.Silent;
import io.etcdaws.model.ScalingGroup;
import io.etcdaws.model.aws.Instance;
import io.etcdaws.model.aws.InstanceId;
import io.etcdaws.model.aws.InstanceSighting;
import io.etcdaws.model.aws.InstanceState;
import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.model.etcd.HostAddress;
import io.etcdaws.model.etcd.Member;
import io.etcdaws.model.etcd.MemberId;
import io.etcdaws.model.time.MonotonicTime;
import io.etcdaws.platform.aws.GroupSource.Instances;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Tests which instances an observation looks up, and how it uses the answers. */
class ObservationDraftTest {
    private static final ScalingGroup GROUP = group(instance(1), instance(2));

    private static final Duration MAX_AGE = Duration.ofSeconds(5);

    private GroupObservationHistory history = GroupObservationHistory.blank();

    private static ObservationDraft draft(
            Role role, GroupObservationHistory history, MonotonicTime at, Map<HostAddress, PeerState> peers) {
        return ObservationDraft.of(SELF, Samples.policy(role, true), history.withScan(GROUP, at), GROUP)
                .probed(Map.of(), peers);
    }

    private static ObservationDraft draft(Role role, int peer, PeerState state) {
        return draft(role, GroupObservationHistory.blank(), M0, Map.of(address(peer), state));
    }

    @Test
    void aClusterThatServedInTheGroupIsNotForgotten() {
        Optional<ClusterId> cluster = Optional.of(Samples.CLUSTER);
        assertEquals(cluster, round(0, Map.of(), serving(1, A)).history().clusterSeen());
        assertEquals(cluster, round(30, Map.of(), new NotServing()).history().clusterSeen());
    }

    @Test
    void anAddressWithoutAnAnswerOfEc2DoesNotCountAsUnknown() {
        Member named = Lines.member("9 etcd9 10.0.0.9");
        ObservationDraft draft = draft(Role.MEMBER, 1, serving(1, A, named));
        ObservationDraft.LookUps asked = draft.lookUpsNeeded(M0, MAX_AGE);
        Instances unknown = new Instances(Map.of(), Map.of());
        Instances unanswered = new Instances(Map.of(), Map.of(), asked.addresses());

        assertEquals(
                Optional.of(InstanceState.NOT_FOUND),
                finish(draft.lookedUp(asked, unknown, M0), M0).sightingOf(named).map(InstanceSighting::state));
        assertEquals(
                Optional.empty(),
                finish(draft.lookedUp(asked, unanswered, M0), M0).sightingOf(named));
    }

    @Test
    void aClusterElsewhereDoesNotBelongToTheGroup() {
        ObservationDraft draft = draft(Role.MEMBER, 3, serving(1, A));
        assertEquals(Optional.empty(), finish(draft, M0).history().clusterSeen());
    }

    private static Observation finish(ObservationDraft draft, MonotonicTime now) {
        return Findings.inFirstRound(
                draft.finish(now, new FakeFiles().inspect(), EarlierBackupSource.NOT_READ, Optional.empty())
                        .findings());
    }

    @Test
    void looksUpOnlyWhatTheGroupDoesNotHold() {
        ObservationDraft draft = draft(
                Role.MEMBER,
                1,
                serving(1, A, C, member(4, "", "http://10.0.0.4:2380"), member(5, "etcd9", "http://10.0.0.2:2380")));
        assertEquals(
                new LookUps(Set.of(new InstanceId("i-0000000c")), Set.of(address(4))),
                draft.lookUpsNeeded(M0, MAX_AGE));
    }

    @Test
    void matchesAMemberByAnAliasOfItsInstance() {
        ObservationDraft draft =
                draft(Role.MEMBER, 1, serving(1, A, member(5, "etcd9", "http://alias-of-i-0000000b:2380")));
        assertTrue(draft.lookUpsNeeded(M0, MAX_AGE).isEmpty());
        InstanceSighting sighting = Samples.sightings(finish(draft, M0)).get(new MemberId(5));
        assertEquals(
                InstanceSighting.once(Optional.of(new InstanceId("i-0000000b")), InstanceState.RUNNING, true, M0),
                sighting);
    }

    @Test
    void aProxyLooksUpNothing() {
        ObservationDraft proxy = draft(Role.PROXY, 2, serving(1, A, C));
        assertTrue(proxy.lookUpsNeeded(M0, MAX_AGE).isEmpty());
        assertEquals(
                Set.of(new MemberId(1)), Samples.sightings(finish(proxy, M0)).keySet());
    }

    /** A round in which C is outside the group. EC2 has not answered if {@code found} is null. */
    private Observation round(int second, @Nullable Map<InstanceId, Instance> found, PeerState... peers) {
        MonotonicTime now = M0.plus(Duration.ofSeconds(second));
        Map<HostAddress, PeerState> states = new HashMap<>();
        for (int i = 0; i < peers.length; i++) {
            states.put(address(i + 1), peers[i]);
        }
        ObservationDraft round = draft(Role.MEMBER, history, now, states);
        LookUps needed = round.lookUpsNeeded(now, MAX_AGE);
        if (!needed.isEmpty() && found != null) {
            round = round.lookedUp(needed, new Instances(found, Map.of()), now);
        }
        ObservationDraft.Finished finished =
                round.finish(now, new FakeFiles().inspect(), EarlierBackupSource.NOT_READ, Optional.empty());
        Observation seen = Findings.inFirstRound(finished.findings());
        history = finished.history().with(finished.history().placements().after(seen));
        return seen;
    }

    private @Nullable InstanceSighting sightingOfC(int second, @Nullable Map<InstanceId, Instance> found) {
        Observation seen = round(second, found, serving(1, A, C), new NotServing(), new Silent("no answer"));
        return Samples.sightings(seen).get(C.id());
    }

    private static InstanceSighting notFound(int since, int lastRead, int reads) {
        Optional<InstanceId> id = Optional.of(instance(3).id());
        return new InstanceSighting(
                id,
                InstanceState.NOT_FOUND,
                false,
                M0.plus(Duration.ofSeconds(since)),
                M0.plus(Duration.ofSeconds(lastRead)),
                reads);
    }

    private long secondsGone(int second) {
        return Objects.requireNonNull(sightingOfC(second, Map.of())).lasting().toSeconds();
    }

    @Test
    void whatEc2DoesNotKnowIsNotFoundAndAFreshLookUpCountsOnce() {
        sightingOfC(0, Map.of());
        assertEquals(notFound(0, 0, 1), sightingOfC(4, Map.of()));
        sightingOfC(6, Map.of());
        assertEquals(notFound(0, 6, 2), sightingOfC(9, Map.of()));
    }

    @Test
    void aProofBeginsWhenTheMemberNoLongerServes() {
        round(0, Map.of(), serving(1, A, C), new NotServing(), serving(3, A, C));
        assertEquals(0, secondsGone(30));
        assertEquals(9, secondsGone(39));
    }

    @Test
    void aLookUpThatFailedSaysNothing() {
        assertNull(sightingOfC(0, null));
        sightingOfC(6, Map.of());
        assertEquals(notFound(6, 6, 1), sightingOfC(12, null));
    }

    @Test
    void whatWasFoundIsOutsideTheGroup() {
        Instance detached = instance("i-0000000c", "10.0.0.3", "", InstanceState.RUNNING);
        assertEquals(
                InstanceSighting.once(Optional.of(detached.id()), InstanceState.RUNNING, false, M0),
                sightingOfC(0, Map.of(detached.id(), detached)));
    }

    @Test
    void theGroupIsStableAsLongAsItIsTheSameAndNoEtcdRunsInIt() {
        assertEquals(0, secondsStable(0, new NotServing()));
        assertEquals(1, history.stability().scans());
        assertEquals(3, secondsStable(3, new NotServing()));
        assertEquals(0, secondsStable(6, new Silent("no answer")));
        assertEquals(0, secondsStable(9, new NotServing()));
        assertEquals(3, secondsStable(12, new NotServing()));
    }

    private long secondsStable(int second, PeerState otherInstance) {
        round(second, Map.of(), new NotServing(), otherInstance);
        return history.stability()
                .since()
                .until(history.stability().scannedAt())
                .toSeconds();
    }
}
