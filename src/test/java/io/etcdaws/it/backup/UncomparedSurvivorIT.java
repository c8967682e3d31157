package io.etcdaws.it.backup;

import io.etcdaws.it.KeyClient;
import io.etcdaws.it.LabGroup;
import io.etcdaws.it.LabNode;
import io.etcdaws.it.Processes;
import io.etcdaws.it.RecordingTest;
import io.etcdaws.it.RestoringTest;
import io.etcdaws.it.Tools.Etcd;
import io.etcdaws.it.WrongValue;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The only member that is left has one write more than the backup. No comparison has seen its data since the others were lost. */
@Tag("advised-restore")
class UncomparedSurvivorIT extends RecordingTest {
    private LabNode survivor(Etcd version, Consumer<LabNode> beforeTheLoss) {
        LabGroup group = groupOf(3, version).serving();
        LabNode node = backedUp(group.node(0));
        group.cloud().tag("etcd-aws:cluster-id", LabGroup.clusterId(node));
        WrongValue.writeRight(node);
        Recorded recorded = recorded(group);
        writeUntilHashed(store(group), recorded.files(), () -> recorded.etcd().write("k", "saved"));
        kill(recorded.program());
        new KeyClient(node).write("k", "unsaved");
        beforeTheLoss.accept(node);
        group.nodes().stream().filter(it -> it != node).forEach(LabNode::terminate);
        group.cloud().setDesired(1);
        node.killEtcd();
        node.machine().etcd().enable();
        return node;
    }

    @ParameterizedTest
    @EnumSource(names = {"V3_5", "CURRENT"})
    void aWrongValueIsRefusedAndTheAdviceBringsTheRightOne(Etcd version) {
        LabNode node = survivor(version, WrongValue::plant);

        Processes.Result refusal = node.run("snapshot", "restore", "latest", "--yes");

        assertEnds(8, "its keys differ from the recorded hash", refusal);
        String firstAdvice = refusal.stderr().substring(0, refusal.stderr().indexOf("the best data that can be read"));
        node.run(RestoringTest.adviceIn(firstAdvice, "--yes")).succeeded();
        assertSays(etcdctl(node, "get " + WrongValue.KEY), WrongValue.RIGHT);
        assertSays(etcdctl(node, "get k"), "\nsaved");
    }

    @ParameterizedTest
    @EnumSource(names = {"V3_5", "CURRENT"})
    void theLastWriteOfASoundSurvivorIsRestored(Etcd version) {
        LabNode node = survivor(version, _ -> {});

        assertSays(node.run("snapshot", "restore", "latest", "--yes").succeeded(), "The recorded hash proves the keys");
        assertSays(etcdctl(node, "get k"), "unsaved");
    }

    @Test
    void thePlanSaysIfACompactionPreventsTheCheck() {
        LabNode node =
                survivor(Etcd.CURRENT, it -> etcdctl(it, "compact --physical " + new KeyClient(it).write("k", "last")));

        assertSays(node.run("snapshot", "restore", "latest", "--yes").succeeded(), "were not compared with the backup");
        assertSays(etcdctl(node, "get k"), "last");
    }
}
