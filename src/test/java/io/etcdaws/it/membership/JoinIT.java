package io.etcdaws.it.membership;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.etcdaws.it.Capability;
import io.etcdaws.it.LabGroup;
import io.etcdaws.it.LabNode;
import io.etcdaws.it.Tools.Etcd;
import io.etcdaws.it.WholeProgramTest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Joining a cluster that serves, or only following it. */
@Tag("periodic")
class JoinIT extends WholeProgramTest {
    @Test
    @Capability
    void aReplacementFollowsItsPlan() {
        LabGroup three = groupOf(3).serving();
        three.node(2).terminate();
        // It may have been the leader.
        LabGroup.awaitHealthy(three.nodes().subList(0, 2));
        LabNode fresh = three.launch();
        List<LabNode> after = List.of(three.node(0), three.node(1), fresh);

        String plan = fresh.run("plan", "--output", "json").succeeded();

        JsonObject decision = JsonParser.parseString(plan).getAsJsonObject().getAsJsonObject("decision");
        assertEquals("remove-dead-member", decision.get("rule").getAsString(), plan);
        assertTrue(decision.get("change").getAsString().contains(three.node(2).id()), plan);
        assertEquals(3, LabGroup.members(three.node(0)).size());
        assertTrue(LabGroup.members(three.node(0)).containsValue(three.node(2).id()));
        assertFalse(Files.exists(fresh.peersFile()));

        // A member that serves stays, whatever AWS says.
        three.cloud().lose(three.node(1).id());
        assertEquals(LabGroup.existingClusterFile(fresh, after), fresh.decideAndStartEtcd());
        LabGroup.awaitMembers(after);
    }

    @Test
    void formsNoClusterBesideAnEtcdWithoutAUsableApi() {
        LabGroup group = groupOf(1, Etcd.V3_4, "--enable-grpc-gateway=false").serving();
        group.cloud().setDesired(2);
        LabNode joining = group.launch();

        assertEnds(7, "enable-grpc-gateway", joining.run("--once", "--timeout", "15s"));
        assertFalse(Files.exists(joining.peersFile()));
    }

    @Test
    void aReplacementJoinsThroughTheV2ApiAlone() {
        LabGroup three = groupOf(3, Etcd.V3_4, "--enable-v2=true", "--enable-grpc-gateway=false")
                .serving();
        three.node(2).terminate();
        LabNode fresh = three.launch();
        List<LabNode> after = List.of(three.node(0), three.node(1), fresh);

        assertEquals(LabGroup.existingClusterFile(fresh, after), fresh.decideAndStartEtcd());
        LabGroup.awaitMembers(after);
    }

    @Test
    void aRunThatCrashedBetweenAddAndWriteIsFinishedByTheNext() throws IOException {
        LabGroup group = groupOf(2).serving();
        LabNode died = group.launch();
        group.node(0).etcdctlUntilAccepted("member", "add", "unused", "--peer-urls=" + died.peerUrl());
        died.terminate();
        group.cloud().setDesired(3);
        LabNode joining = group.launch().with("ETCD_AWS_MEMBERSHIP_REMOVE_AFTER", "8s");
        List<LabNode> after = List.of(group.node(0), group.node(1), joining);

        String file = joining.onceSucceeds();
        Files.delete(joining.peersFile());

        assertEquals(file, joining.onceSucceeds());
        assertEquals(LabGroup.existingClusterFile(joining, after), file);
        joining.startEtcd();
        LabGroup.awaitMembers(after);
    }

    @Test
    @Capability
    void aClusterOfOneGrowsWithoutStopping() {
        LabGroup group = groupOf(1).serving();
        group.cloud().setDesired(3);
        LabNode second = group.launch();
        LabNode third = group.launch();

        second.onceSucceeds();
        group.node(0).etcdctl("put", "still", "writable").succeeded();
        second.startEtcd();
        third.decideAndStartEtcd();

        LabGroup.awaitMembers(group.nodes());
    }

    /** The newer etcd requires a login even for its status, so the node waits before it asks for any change. */
    @ParameterizedTest
    @CsvSource({"V3_5, 9", "CURRENT, 7"})
    void logsInToAClusterThatRequiresAPassword(Etcd version, int withoutPassword) throws IOException {
        LabGroup group = groupOf(1, version).serving();
        LabNode member = group.node(0);
        member.etcdctl("user", "add", "root:secret").succeeded();
        member.etcdctl("user", "grant-role", "root", "root").succeeded();
        member.etcdctl("auth", "enable").succeeded();
        group.cloud().setDesired(2);
        LabNode joining = group.launch();

        assertEnds(withoutPassword, "ETCD_AWS_ETCD_USERNAME", joining.run("--once", "--timeout", "40s"));

        Path password = Files.writeString(directory.resolve("password"), "secret\n");
        for (LabNode node : group.nodes()) {
            node.with("ETCD_AWS_ETCD_USERNAME", "root").with("ETCD_AWS_ETCD_PASSWORD_FILE", password.toString());
        }
        member.run("snapshot", "save", directory.resolve("etcd.db").toString()).succeeded();
        assertEquals(LabGroup.existingClusterFile(joining, group.nodes()), joining.onceSucceeds());
    }

    @Test
    void aMachineOfAnotherGroupGetsTheAddressesAndRemovesNoDeadMember() {
        LabGroup members = groupOf(3).serving();
        members.cloud().tag("cluster", "the-one");
        List<LabNode> before = List.copyOf(members.nodes());
        LabNode proxy =
                members.outsider("i-000000fa").with("PROXY_ASG", "the-one").with("ASG_BY_TAG", "true");
        members.node(2).terminate();

        assertEquals(LabGroup.existingClusterFile(proxy, before) + "ETCD_PROXY=on\n", proxy.onceSucceeds());
        assertEquals(3, LabGroup.members(members.node(0)).size());
    }
}
