package io.etcdaws.it.recovery;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.etcdaws.it.LabGroup;
import io.etcdaws.it.LabNode;
import io.etcdaws.it.LiveGroup;
import io.etcdaws.it.ProgramLogs;
import io.etcdaws.released.Release;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The automatic recovery in a group that still has nodes of the last release. */
@Tag("recovery")
class RecoveryWithReleasesIT extends RecoveringTest {
    @Test
    void aNodeOfTheLastReleaseKeepsItsNewerDataAndObeysARecovery() {
        Release release = Release.last();
        LabGroup lab = groupOf(3);
        LabNode old = lab.node(0).withRelease(release);
        Set<LabNode> released = new HashSet<>(Set.of(old));
        RecoveringGroup group = recovering(lab, node -> {
            node.with("ETCD_AWS_CHANGES_INTERVAL", "off");
            if (released.contains(node)) {
                node.without(AUTOMATIC).without(AFTER); // The operator must decide about its data.
            }
        });
        LiveGroup live = group.live();
        group.writeAndAwaitSign();

        group.replace(live.running().subList(1, 3));
        LabNode current = group.node(1);
        restoreAsAdvised(group, current, "it is left to " + old.id());
        group.assertHasWritesUntil(Instant.now());

        group.writeAndAwaitSign();
        List.of(old, group.node(2)).forEach(live::terminate);
        List<LabNode> obeying =
                List.of(lab.launch().withRelease(release), lab.launch().withRelease(release));
        released.addAll(obeying);
        obeying.forEach(live::join);
        // Both have written the tag to confirm the restore, and the record is still there.
        group.assertRecoveredFrom("member", current);
        List<String> hints = ProgramLogs.messages(current)
                .filter(it -> it.contains("has no recorded changes"))
                .toList();
        assertEquals(1, hints.size(), "only the restore itself prints, and not each look before it: " + hints);
        group.assertHasWritesUntil(Instant.now());
    }
}
