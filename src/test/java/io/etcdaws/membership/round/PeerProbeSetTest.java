package io.etcdaws.membership.round;

import static io.etcdaws.Samples.A;
import static io.etcdaws.Samples.C;
import static io.etcdaws.Samples.SELF;
import static io.etcdaws.Samples.address;
import static io.etcdaws.Samples.group;
import static io.etcdaws.Samples.instance;
import static io.etcdaws.Samples.member;
import static io.etcdaws.Samples.serving;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.Samples;
import io.etcdaws.membership.rules.Lines;
import io.etcdaws.model.DecisionPolicy.Role;
import io.etcdaws.model.PeerState;
import io.etcdaws.model.ScalingGroup;
import io.etcdaws.model.aws.InstanceState;
import io.etcdaws.model.etcd.EtcdEndpoint;
import io.etcdaws.model.etcd.HostAddress;
import io.etcdaws.model.etcd.Member;
import io.etcdaws.model.etcd.PeerUrl;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests which peers an observation asks, and where. */
class PeerProbeSetTest {
    private static final PeerState STOPPED = new PeerState.NotServing();
    private static final HostAddress IPV6_OF_2 = HostAddress.parse("fd00::2");
    private static final HostAddress IPV6_OF_3 = HostAddress.parse("fd00::3");

    private static PeerProbeSet first(Role role, ScalingGroup group) {
        return PeerProbeSet.of(group, SELF, role, Samples::endpoint);
    }

    /** The peers that are asked because this node, in a group of two, has this state. */
    private static List<EtcdEndpoint> addedBy(PeerState own) {
        return first(Role.MEMBER, group(instance(1), instance(2)))
                .with(address(1), own, Set.of(), Samples::endpoint)
                .added();
    }

    private static List<String> hosts(List<EtcdEndpoint> endpoints) {
        return endpoints.stream().map(endpoint -> endpoint.address().host()).toList();
    }

    @Test
    void asksThisNodeAndEveryInstanceThatIsNotTerminated() {
        ScalingGroup group = group(
                instance(1),
                instance("i-0000000b", "10.0.0.2", "Terminating:Wait", InstanceState.RUNNING),
                instance("i-0000000c", "10.0.0.3", "Terminating", InstanceState.TERMINATED),
                instance("i-0000000d", "10.0.0.4", "Warmed:Stopped", InstanceState.STOPPED));
        assertEquals(
                List.of("10.0.0.1", "10.0.0.2", "10.0.0.4"),
                hosts(first(Role.MEMBER, group).added()));
    }

    @Test
    void asksThisNodeThoughTheGroupDoesNotHoldIt() {
        assertEquals(
                List.of("10.0.0.1", "10.0.0.2"),
                hosts(first(Role.MEMBER, group(instance(2))).added()));
    }

    @Test
    void aProxyDoesNotAskItself() {
        List<EtcdEndpoint> asked = first(Role.PROXY, group(instance(2))).added();
        assertEquals(List.of("10.0.0.2"), hosts(asked));
    }

    @Test
    void asksEveryUrlOfAMember() {
        var urls = List.of(PeerUrl.parse("http://10.0.0.3:2380"), PeerUrl.parse("http://etcd-c.example:2380"));
        Member two = new Member(C.id(), C.name(), urls, List.of(), false);
        assertEquals(List.of("10.0.0.3", "etcd-c.example"), hosts(addedBy(serving(1, A, two))));
    }

    @Test
    void asksAMemberOutsideTheGroupAtTheClientUrlOfItsHost() {
        EtcdEndpoint asked = outside("http://127.0.0.1:2379", "https://10.0.0.3:4001");
        assertEquals(new EtcdEndpoint(address(3), "https://10.0.0.3:4001", "http://10.0.0.3:2380"), asked);
    }

    /** Such URLs may lead to this node's own etcd or to a load balancer, where another member may answer. */
    @ParameterizedTest
    @ValueSource(
            strings = {"http://localhost:2379", "http://0.0.0.0:2379", "http://etcd.example.com:2379", "not a URL"})
    void asksAtNoOtherHost(String clientUrl) {
        assertEquals("http://10.0.0.3:2379", outside(clientUrl).clientUrl());
    }

    private EtcdEndpoint outside(String... clientUrls) {
        return addedBy(serving(1, A, member(3, "i-0000000c", "http://10.0.0.3:2380", clientUrls)))
                .getFirst();
    }

    @Test
    void aListIsNotFollowedWithoutEnd() {
        Member[] many = new Member[400];
        Arrays.setAll(many, i -> member(i + 10, "", "http://10.1." + i / 200 + "." + (i % 200 + 1) + ":2380"));
        assertEquals(248, addedBy(serving(1, many)).size());
    }

    @Test
    void doesNotWaitForAMemberWhoseInstanceIsKnownToBeTerminated() {
        PeerProbeSet probes = first(Role.MEMBER, group(instance(1)))
                .with(address(1), serving(1, A, C), Set.of(instance(3).id()), Samples::endpoint);

        assertTrue(probes.areAnswered());
        assertEquals(
                new PeerState.Silent("its instance is terminated"),
                probes.states().get(address(3)));
    }

    @Test
    void stillAsksAnotherMemberAtTheAddressOfATerminatedOne() {
        Member later = Samples.member(7, "i-00000077", "http://10.0.0.3:2380");

        PeerProbeSet probes = first(Role.MEMBER, group(instance(1)))
                .with(address(1), serving(1, A, later, C), Set.of(instance(3).id()), Samples::endpoint);

        assertTrue(probes.awaits(Samples.endpoint(address(3))));
    }

    private static PeerProbeSet ofDualStack(PeerState second) {
        ScalingGroup group = group(
                instance(1),
                Lines.instance("b InService running fd00::2 54.1.2.3"),
                Lines.instance("c InService running fd00::3"));
        return answered(
                answered(answered(first(Role.MEMBER, group), address(1), STOPPED), address(2), second),
                address(3),
                STOPPED);
    }

    private static PeerProbeSet answered(PeerProbeSet probes, HostAddress peer, PeerState state) {
        return probes.with(peer, state, Set.of(), Samples::endpoint);
    }

    @Test
    void asksInTheOtherIpFamilyOnlyIfNoMemberAnswers() {
        assertTrue(ofDualStack(serving(1, A)).areAnswered());
        assertEquals(
                List.of(IPV6_OF_2.host(), IPV6_OF_3.host()),
                hosts(ofDualStack(STOPPED).added()));
    }

    @Test
    void anAnswerInTheOtherIpFamilyCountsOnlyWhereAMemberIsListed() {
        PeerState member = serving(2, member(2, "i-0000000b", "http://[fd00::2]:2380"));

        PeerProbeSet probes =
                answered(answered(ofDualStack(STOPPED), IPV6_OF_2, member), IPV6_OF_3, new PeerState.Silent("timeout"));

        assertTrue(probes.areAnswered());
        assertEquals(
                Set.of(address(1), address(2), address(3), IPV6_OF_2),
                probes.states().keySet());
        assertEquals(probes.states().keySet(), probes.asked().keySet());
    }

    @Test
    void asksAtNoPublicIpv4Address() {
        ScalingGroup group =
                group(Lines.instance("i-0000000b fd00::2 InService running 10.0.0.2 54.1.2.3 172.32.0.1 b.example"));

        assertEquals(
                List.of("10.0.0.2"),
                hosts(answered(first(Role.PROXY, group), IPV6_OF_2, STOPPED).added()));
    }
}
