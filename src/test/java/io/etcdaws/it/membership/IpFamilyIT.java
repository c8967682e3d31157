package io.etcdaws.it.membership;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.it.LabGroup;
import io.etcdaws.it.LabNode;
import io.etcdaws.it.Processes.Result;
import io.etcdaws.it.WholeProgramTest;
import io.etcdaws.membership.peersfile.PeersFileParser;
import io.etcdaws.model.etcd.HostAddress;
import io.etcdaws.model.etcd.PeerUrl;
import io.etcdaws.sandbox.aws.SubnetType;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Set;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The instances have addresses of both IP families, and the setting chooses the one that the cluster does not use. */
@Tag("set-ups")
class IpFamilyIT extends WholeProgramTest {
    private static final String SETTING = "ETCD_AWS_GROUP_IP_FAMILY";

    @Test
    void aMemberKeepsItsIpv6AddressAndANewNodeNamesTheSetting() throws IOException {
        LabGroup group = groupOf(1).withIpv6(SubnetType.DUAL_STACK).serving();
        LabNode member = group.node(0).knowingItsData();
        member.etcdctl("put", "key", "old").succeeded();
        member.killEtcd();
        Files.delete(member.peersFile());

        member.decideAndStartEtcd();

        assertEquals(List.of(HostAddress.parse(member.etcdAddress())), ownHostsOf(member));
        LabGroup.awaitHealthy(List.of(member));
        LabNode second = assertANewNodeNamesTheSetting(group, "auto", "ipv6");
        second.startEtcd();
        Awaitility.await("the second member")
                .until(() ->
                        second.etcdctl("get", "key", "--consistency=s").stdout().equals("key\nold\n"));
    }

    /** The IPv4 addresses of this lab are loopback addresses, which no member keeps. So only unit tests show that part. */
    @Test
    void aNewNodeWithIpv6NamesTheSettingInAClusterWithIpv4() {
        LabGroup group = groupOf(1).serving();
        group.cloud().setSubnet(SubnetType.DUAL_STACK);
        LabNode second = assertANewNodeNamesTheSetting(group, "ipv6", "ipv4");
        assertEquals(List.of(HostAddress.parse(second.address())), ownHostsOf(second));
    }

    /** Returns the new node, which has joined with the advised setting. */
    private static LabNode assertANewNodeNamesTheSetting(LabGroup group, String wrong, String right) {
        LabNode member = group.node(0).knowingItsData().with(SETTING, wrong);
        String advice = "setup --again --set " + SETTING + "=" + right;
        Result doctor = member.run("doctor");
        assertTrue(doctor.exitCode() == 10 && doctor.stdout().contains(advice), doctor::toString);

        group.cloud().setDesired(2);
        LabNode second = group.launch().knowingItsData().with(SETTING, wrong);
        Result waiting = second.run("--once", "--timeout", "15s");
        assertEnds(7, advice, waiting);
        assertEnds(7, "(another address of " + member.id() + ") serves", waiting);
        assertFalse(Files.exists(second.peersFile()));
        assertEquals(Set.of(member.peerUrl()), LabGroup.members(member).keySet());

        second.with(SETTING, right).onceSucceeds();
        return second;
    }

    private static List<HostAddress> ownHostsOf(LabNode node) {
        return PeersFileParser.parse(node.peers()).orElseThrow().ownPeerUrls().stream()
                .map(PeerUrl::host)
                .toList();
    }
}
