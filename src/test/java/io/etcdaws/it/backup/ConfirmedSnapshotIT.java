package io.etcdaws.it.backup;

import static io.etcdaws.it.RestoringTest.awaitTag;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.it.EtcdGateway;
import io.etcdaws.it.LabGroup;
import io.etcdaws.it.LabNode;
import io.etcdaws.it.Processes;
import io.etcdaws.it.RecordingTest;
import io.etcdaws.it.WrongValue;
import io.etcdaws.membership.peersfile.LastAgreementFile;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A value is wrong on the disk of the member that saves a snapshot. */
@Tag("compare")
class ConfirmedSnapshotIT extends RecordingTest {
    private LabGroup withKey(int size) {
        LabGroup group = groupOf(size).serving();
        group.nodes().forEach(this::backedUp);
        WrongValue.writeRight(group.node(0));
        return group;
    }

    @Test
    void aValueThatRotsBetweenTwoComparisonsIsNotRestored() {
        LabGroup group = withKey(3);
        LabNode sick = group.node(0);
        // The interval of the comparisons grows with the database.
        assertTrue(EtcdGateway.put(sick, "large", new byte[1_200_000], Duration.ofSeconds(30)));
        Processes.Running program = periodicMode(sick.with("ETCD_AWS_SNAPSHOT_INTERVAL", "3s")
                .with("ETCD_AWS_CHANGES_INTERVAL", "off")
                .with("ETCD_AWS_RECONCILE_INTERVAL", "1s")
                .with("ETCD_AWS_COMPARE_INTERVAL_PER_GB", "30d"));
        awaitSaid(program, "saved snapshot");
        Awaitility.await("a confirmed snapshot")
                .untilAsserted(() -> assertSays(
                        sick.run("snapshot", "list", "--output", "json").succeeded(), "confirmedBy"));
        Awaitility.await("the first comparison")
                .until(() ->
                        new LastAgreementFile(sick.peersFile()).read().ifKnown().isPresent());
        awaitTag(group);

        WrongValue.plant(sick);
        awaitSaid(program, ", suspect: ");
        kill(program);

        LabNode next = backedUp(loseAll(group));
        restoreOn(next);
        assertSays(etcdctl(next, "get " + WrongValue.KEY), WrongValue.RIGHT);
    }

    @Test
    void aSnapshotThatNoSecondMemberConfirmsIsSavedAndSaysSo() {
        LabGroup group = withKey(2);
        LabNode sick = group.node(0);
        WrongValue.plant(sick);
        assertSays(sick.run("snapshot", "save").succeeded(), "unconfirmed: another member had different data");

        group.node(1).killEtcd();
        Processes.Result withoutQuorum = sick.run("snapshot", "save");
        assertEnds(7, "the snapshot is saved", withoutQuorum);
        assertSays(withoutQuorum.stdout(), "unconfirmed: no other member served");

        LabNode next = backedUp(loseAll(group));
        assertSays(next.run("snapshot", "list").succeeded(), "unconfirmed: no other member served");
        assertSays(restore(next, "latest").succeeded(), "No second member has confirmed the keys of this snapshot");
    }

    /** The stranger's node cannot stop its etcd, because it does not know the data directory. */
    @Test
    void theTaggedClusterIsBackedUpAndConfirmedWhileASecondOneServes() throws IOException {
        LabGroup group = withKey(2);
        List<LabNode> members = List.copyOf(group.nodes());
        String tagged = LabGroup.clusterId(members.getFirst());
        group.cloud().tag("etcd-aws:cluster-id", tagged);
        group.cloud().setDesired(3);
        LabNode stranger = backedUp(group.launch()).without("ETCD_AWS_ETCD_DATA_DIR");
        stranger.writePeersFile(LabGroup.newClusterFile(stranger, List.of(stranger)));
        stranger.startEtcd();
        LabGroup.awaitHealthy(List.of(stranger));

        group.nodes().forEach(this::periodicMode);
        programs.forEach(program -> awaitSaid(program, "more than one cluster"));
        Awaitility.await("the recording").until(() -> programs.stream().anyMatch(it -> hasSaid(it, RECORDING)));
        etcdctl(members.getFirst(), "put late yes");
        // Revision 1 is the empty cluster, and revision 2 has its first key.
        awaitSaved(files(group, tagged), 3);

        // A probe that times out leaves a snapshot unconfirmed.
        Awaitility.await("a confirmed snapshot")
                .untilAsserted(() -> assertSays(
                        members.getFirst()
                                .run("snapshot", "save", "--output", "json")
                                .succeeded(),
                        "confirmedBy"));
        assertEquals(
                List.of(tagged),
                store(group).catalog().clusters().stream().map(String::valueOf).toList());
        LabGroup.awaitHealthy(List.of(stranger));
    }
}
