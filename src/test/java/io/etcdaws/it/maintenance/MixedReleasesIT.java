package io.etcdaws.it.maintenance;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.etcdaws.it.LabGroup;
import io.etcdaws.it.LabNode;
import io.etcdaws.it.LiveGroup;
import io.etcdaws.it.RestoringTest;
import io.etcdaws.released.Release;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A group has nodes of the last release and of this one. */
@Tag("upgrades")
class MixedReleasesIT extends RestoringTest {
    @Test
    void replacesANodeAndRestoresWithEitherRelease() {
        LabGroup group = groupOf(3);
        LabNode old = group.node(0).withRelease(Release.last());
        LiveGroup live = withASnapshot(group, _ -> {});
        LabNode replaced = group.node(1);
        LabNode current = group.node(2);

        live.replace(replaced);
        LabGroup.awaitMembers(live.running());
        String snapshot = current.run("snapshot", "save", "--output", "json")
                .succeeded()
                .replaceFirst("(?s).*\"id\": \"([^\"]+).*", "$1");
        current.etcdctl("put", "k", "mistake").succeeded();
        old.run("snapshot", "restore", snapshot, "--replace", "--yes").succeeded();
        assertAllHave("new", live);

        // This restore limits the revision in the tag, which the old node must accept.
        current.etcdctl("put", "k", "latest").succeeded();
        List<LabNode> lost =
                live.running().stream().filter(it -> !it.equals(current)).toList();
        lost.forEach(live::terminate);
        live.join(group.launch().withRelease(Release.last()));
        live.join();
        current.run("snapshot", "restore", "latest", "--yes").succeeded();
        assertAllHave("latest", live);
    }

    private static void assertAllHave(String value, LiveGroup live) {
        LabGroup.awaitMembers(live.running());
        for (LabNode node : live.running()) {
            assertEquals("k\n" + value, node.etcdctl("get", "k").succeeded().strip());
        }
    }
}
