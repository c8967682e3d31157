package io.etcdaws.it.membership;

import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.it.LabGroup;
import io.etcdaws.it.LabNode;
import io.etcdaws.it.Processes;
import io.etcdaws.it.WholeProgramTest;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** EC2 answers only calls that name instances outside the zone of the third node. */
@Tag("rollback")
class DisruptedZoneIT extends WholeProgramTest {
    @Test
    void aNodeOfAnotherZoneIsReplaced() {
        LabGroup group = disrupted();
        group.node(1).terminate();
        LabNode replacement = group.launch();

        replacement.decideAndStartEtcd();

        LabGroup.awaitMembers(List.of(group.node(0), group.node(2), replacement));
    }

    @Test
    void aMemberOfThatZoneStaysUntilTheOperatorRemovesIt() {
        LabGroup group = disrupted();
        LabNode survivor = group.node(0);
        LabNode lost = group.node(2);
        lost.terminate();
        LabGroup.awaitHealthy(List.of(survivor, group.node(1)));
        LabNode replacement = group.launch()
                .with("ETCD_AWS_MEMBERSHIP_CONFIRM_AFTER", "1s")
                .with("ETCD_AWS_MEMBERSHIP_REMOVE_AFTER", "1s");

        Processes.Result waited = replacement.run("--once", "--timeout", "15s");
        String status = survivor.run("status").stdout();

        assertNotEquals(0, waited.exitCode(), waited::toString);
        assertTrue(LabGroup.members(survivor).containsKey(lost.peerUrl()), waited::toString);

        String advice = status.lines()
                .filter(it -> it.contains("etcdctl member remove"))
                .findFirst()
                .orElseThrow(() -> new AssertionError(status));
        survivor.etcdctlUntilAccepted(
                advice.strip().substring("etcdctl ".length()).split(" ", -1));
        replacement.decideAndStartEtcd();
        LabGroup.awaitMembers(List.of(survivor, group.node(1), replacement));
    }

    private LabGroup disrupted() {
        LabGroup group = groupOf(3).serving();
        group.cloud()
                .setDisruptedZones(Set.of(
                        group.cloud().find(group.node(2).id()).orElseThrow().zone()));
        return group;
    }
}
