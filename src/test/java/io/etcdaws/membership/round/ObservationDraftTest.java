package io.etcdaws.membership.round;

import static io.etcdaws.Samples.A;
import static io.etcdaws.Samples.C;
import static io.etcdaws.Samples.SELF;
import static io.etcdaws.Samples.T0;
import static io.etcdaws.Samples.address;
import static io.etcdaws.Samples.group;
import static io.etcdaws.Samples.instance;
import static io.etcdaws.Samples.member;
import static io.etcdaws.Samples.serving;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.Samples;
import io.etcdaws.membership.round.ObservationDraft.LookUps;
import io.etcdaws.model.Group;
import io.etcdaws.model.Observation;
import io.etcdaws.model.PeerState;
import io.etcdaws.model.PeerState.NotServing;
import io.etcdaws.model.PeerState.Silent;
import io.etcdaws.model.Policy.Role;
import io.etcdaws.model.aws.Instance;
import io.etcdaws.model.aws.InstanceId;
import io.etcdaws.model.aws.InstanceState;
import io.etcdaws.model.aws.Sighting;
import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.model.etcd.Endpoint;
import io.etcdaws.model.etcd.Member;
import io.etcdaws.model.etcd.MemberId;
import io.etcdaws.model.etcd.PeerUrl;
import io.etcdaws.platform.aws.GroupSource.Instances;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests which requests a round makes, and how it uses the answers. */
class ObservationDraftTest {
    private static final Group GROUP = group(instance(1), instance(2));

    private Memory memory = Memory.blank();
    private final ObservationDraft draft = draft(Role.MEMBER, Memory.blank());

    private static ObservationDraft draft(Role role, Memory memory) {
        return new ObservationDraft(SELF, Samples.policy(role, true), Samples::endpoint, Duration.ofSeconds(5), memory);
    }

    private static List<String> hosts(List<Endpoint> endpoints) {
        return endpoints.stream().map(endpoint -> endpoint.address().host()).toList();
    }

    @Test
    void asksThisNodeAndEveryInstanceThatIsNotTerminated() {
        Group group = group(
                instance(1),
                instance("i-0000000b", "10.0.0.2", "Terminating:Wait", InstanceState.RUNNING),
                instance("i-0000000c", "10.0.0.3", "Terminating", InstanceState.TERMINATED),
                instance("i-0000000d", "10.0.0.4", "Warmed:Stopped", InstanceState.STOPPED));
        assertEquals(List.of("10.0.0.1", "10.0.0.2", "10.0.0.4"), hosts(draft.scanned(group, T0)));
    }

    @Test
    void asksThisNodeThoughTheGroupDoesNotHoldIt() {
        assertEquals(List.of("10.0.0.1", "10.0.0.2"), hosts(draft.scanned(group(instance(2)), T0)));
    }

    @Test
    void aProxyDoesNotAskItself() {
        List<Endpoint> asked = draft(Role.PROXY, Memory.blank()).scanned(group(instance(2)), T0);
        assertEquals(List.of("10.0.0.2"), hosts(asked));
    }

    @Test
    void asksEveryUrlOfAMember() {
        var urls = List.of(PeerUrl.parse("http://10.0.0.3:2380"), PeerUrl.parse("http://etcd-c.example:2380"));
        Member two = new Member(C.id(), C.name(), urls, List.of(), false);
        draft.scanned(GROUP, T0);
        assertEquals(List.of("10.0.0.3", "etcd-c.example"), hosts(draft.probed(address(1), serving(1, A, two))));
    }

    @Test
    void asksAMemberOutsideTheGroupAtTheClientUrlOfItsHost() {
        Endpoint asked = outside("http://127.0.0.1:2379", "https://10.0.0.3:4001");
        assertEquals(new Endpoint(address(3), "https://10.0.0.3:4001", "http://10.0.0.3:2380"), asked);
    }

    /** Such URLs may lead to this node's own etcd or to a load balancer, where another member may answer. */
    @ParameterizedTest
    @ValueSource(
            strings = {"http://localhost:2379", "http://0.0.0.0:2379", "http://etcd.example.com:2379", "not a URL"})
    void asksAtNoOtherHost(String clientUrl) {
        assertEquals("http://10.0.0.3:2379", outside(clientUrl).clientUrl());
    }

    private Endpoint outside(String... clientUrls) {
        draft.scanned(GROUP, T0);
        return draft.probed(address(1), serving(1, A, member(3, "i-0000000c", "http://10.0.0.3:2380", clientUrls)))
                .get(0);
    }

    @Test
    void aClusterThatServedInTheGroupIsNotForgotten() {
        Optional<ClusterId> cluster = Optional.of(Samples.CLUSTER);
        assertEquals(cluster, round(0, Map.of(), serving(1, A)).continuity().clusterSeen());
        assertEquals(cluster, round(30, Map.of(), new NotServing()).continuity().clusterSeen());
    }

    @Test
    void aClusterElsewhereDoesNotBelongToTheGroup() {
        draft.scanned(GROUP, T0);
        draft.probed(address(3), serving(1, A));
        assertEquals(Optional.empty(), finish(draft, T0).continuity().clusterSeen());
    }

    private static Observation finish(ObservationDraft draft, Instant now) {
        return draft.finish(now, new FakeFiles().inspect(), new Situation());
    }

    @Test
    void aListIsNotFollowedWithoutEnd() {
        Member[] many = new Member[400];
        Arrays.setAll(many, i -> member(i + 10, "", "http://10.1." + i / 200 + "." + (i % 200 + 1) + ":2380"));
        draft.scanned(GROUP, T0);
        assertEquals(248, draft.probed(address(1), serving(1, many)).size());
    }

    @Test
    void looksUpOnlyWhatTheGroupDoesNotHold() {
        draft.scanned(GROUP, T0);
        draft.probed(
                address(1),
                serving(1, A, C, member(4, "", "http://10.0.0.4:2380"), member(5, "etcd9", "http://10.0.0.2:2380")));
        assertEquals(new LookUps(Set.of(new InstanceId("i-0000000c")), Set.of(address(4))), draft.lookUpsNeeded(T0));
    }

    @Test
    void matchesAMemberByAnAliasOfItsInstance() {
        draft.scanned(GROUP, T0);
        draft.probed(address(1), serving(1, A, member(5, "etcd9", "http://alias-of-i-0000000b:2380")));
        assertTrue(draft.lookUpsNeeded(T0).isEmpty());
        Sighting sighting = finish(draft, T0).sightings().get(new MemberId(5));
        assertEquals(
                Sighting.once(Optional.of(new InstanceId("i-0000000b")), InstanceState.RUNNING, true, T0), sighting);
    }

    @Test
    void aProxyLooksUpNothing() {
        ObservationDraft proxy = draft(Role.PROXY, Memory.blank());
        proxy.scanned(GROUP, T0);
        proxy.probed(address(2), serving(1, A, C));
        assertTrue(proxy.lookUpsNeeded(T0).isEmpty());
        assertEquals(Set.of(new MemberId(1)), finish(proxy, T0).sightings().keySet());
    }

    /** A round in which C is outside the group. EC2 has not answered if {@code found} is null. */
    private Observation round(int second, @Nullable Map<InstanceId, Instance> found, PeerState... peers) {
        ObservationDraft round = draft(Role.MEMBER, memory);
        Instant now = T0.plusSeconds(second);
        round.scanned(GROUP, now);
        for (int i = 0; i < peers.length; i++) {
            round.probed(address(i + 1), peers[i]);
        }
        if (!round.lookUpsNeeded(now).isEmpty() && found != null) {
            round.lookedUp(new Instances(found, Map.of()), now);
        }
        Observation observation = finish(round, now);
        memory = round.memory();
        return observation;
    }

    private @Nullable Sighting sightingOfC(int second, @Nullable Map<InstanceId, Instance> found) {
        Observation seen = round(second, found, serving(1, A, C), new NotServing(), new Silent("no answer"));
        return seen.sightings().get(C.id());
    }

    private static Sighting notFound(int since, int lastRead, int reads) {
        Optional<InstanceId> id = Optional.of(instance(3).id());
        return new Sighting(id, InstanceState.NOT_FOUND, false, T0.plusSeconds(since), T0.plusSeconds(lastRead), reads);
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
                Sighting.once(Optional.of(detached.id()), InstanceState.RUNNING, false, T0),
                sightingOfC(0, Map.of(detached.id(), detached)));
    }

    @Test
    void theGroupIsStableAsLongAsItIsTheSameAndNoEtcdRunsInIt() {
        assertEquals(0, secondsStable(0, new NotServing()));
        assertEquals(1, memory.groupScans());
        assertEquals(3, secondsStable(3, new NotServing()));
        assertEquals(0, secondsStable(6, new Silent("no answer")));
        assertEquals(0, secondsStable(9, new NotServing()));
        assertEquals(3, secondsStable(12, new NotServing()));
    }

    private long secondsStable(int second, PeerState otherInstance) {
        round(second, Map.of(), new NotServing(), otherInstance);
        return Duration.between(memory.groupSince(), memory.groupScannedAt()).toSeconds();
    }
}
