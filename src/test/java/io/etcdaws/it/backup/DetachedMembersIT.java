package io.etcdaws.it.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.it.LabGroup;
import io.etcdaws.it.LabNode;
import io.etcdaws.it.LiveGroup;
import io.etcdaws.it.Processes.Result;
import io.etcdaws.it.RestoringTest;
import java.util.List;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The group has replaced instances whose members still exist. */
@Tag("restore-advice")
class DetachedMembersIT extends RestoringTest {
    private static final String SERVE = "members of the cluster serve outside the group: ";

    @Test
    void statusAndTheRestoreAdviseAttachingThemAndTheClusterThenKeepsAllWrites() {
        LiveGroup live = withoutRecording(groupOf(3)).withoutWrites();
        LabGroup group = live.group();
        List<LabNode> old = live.running();
        live.enableHooks();
        group.cloud().setMaxSize(4); // as in the templates
        old.forEach(node -> group.cloud().detach(node.id()));
        List<LabNode> fresh = List.of(live.join(), live.join(), live.join());
        old.getFirst().etcdctlUntilAccepted("put", "k", "outside");

        Result status = fresh.getFirst().run("status");
        assertEquals(10, status.exitCode(), status::toString);
        assertTrue(status.stdout().startsWith("The members are outside the group\nCause: " + SERVE), status::toString);
        assertTrue(status.stdout().contains("\nNext: attach their instances"), status::toString);
        assertFalse(status.stdout().contains("snapshot restore"), status::toString);
        Result refusal =
                fresh.getFirst().run("snapshot", "restore", "latest", "--yes", "--replace", "--accept-data-loss");
        assertEnds(7, SERVE, refusal);
        assertEquals(commandsIn(status.stdout()), commandsIn(refusal.stderr()));

        group.runAdvised("update-auto-scaling-group", status.stdout());
        group.runAdvised("attach-instances", status.stdout());
        LabGroup.awaitMembers(live.running());
        Awaitility.await("the launch hooks")
                .until(() -> live.running().stream()
                        .allMatch(it -> live.lifecycle(it).equals("InService")));
        group.runAdvised("set-desired-capacity", status.stdout());
        old.forEach(live::retire);
        Awaitility.await("the terminate hooks").until(() -> old.stream().allMatch(live::isReleased));
        old.forEach(live::terminate);

        LabGroup.awaitMembers(fresh);
        assertEquals(3, group.cloud().desired());
        assertEquals("k\noutside\n", fresh.getFirst().etcdctl("get", "k").succeeded());
    }

    @Test
    void statusAdvisesARestoreOnlyAfterTheDetachedInstanceIsTerminated() {
        LiveGroup live = withoutRecording(groupOf(1)).withoutWrites();
        LabNode old = live.running().getFirst();
        live.group().cloud().detach(old.id());
        old.machine().powerOff();
        LabNode fresh = live.join();

        String down = fresh.run("status").stdout();
        assertTrue(
                down.contains("Cause: old members that are not in the group could keep the old cluster running"), down);
        assertFalse(down.contains("snapshot restore"), down);

        live.terminate(old);
        String lost = fresh.run("status").stdout();
        assertTrue(lost.startsWith("No working cluster found\n"), lost);
        fresh.run(adviceIn(lost, "--yes")).succeeded();
        assertEquals("k\nold\n", fresh.etcdctl("get", "k").succeeded());
    }

    private static List<String> commandsIn(String text) {
        return text.replace("\\n", "\n")
                .lines()
                .map(String::strip)
                .filter(it -> it.matches("aws autoscaling (update|attach|set-desired).*"))
                .filter(it -> !it.contains("SUBNET"))
                .toList();
    }
}
