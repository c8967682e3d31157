package io.etcdaws.backup.jobs;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.etcdaws.membership.rules.Scene;
import io.etcdaws.model.Observation;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SecondClusterRecordingTest {
    /** Node a has cluster c1, and node b has cluster c2. */
    private static Observation twoClusters(String tag) {
        return Scene.running("a", "a leader", "b serving leader list other cluster c2")
                .list("other", "b")
                .tag(tag)
                .observation();
    }

    @Test
    void ofTwoClustersOnlyTheTaggedOneIsRecorded(@TempDir Path directory) throws IOException {
        try (RecordingCluster cluster = new RecordingCluster(directory)) {
            RecordingCluster.Program node = cluster.start("a");
            node.seen = twoClusters("c1");
            long whileTagged = cluster.busy(10);
            cluster.idle(10);
            assertEquals(whileTagged, cluster.restorableFrom(1));

            node.seen = twoClusters("c2");
            cluster.idle(3);
            long last = cluster.busy(10);
            cluster.idle(10);
            assertEquals(whileTagged, cluster.restorableFrom(1));

            node.seen = twoClusters("c1");
            cluster.idle(10);
            assertEquals(last, cluster.restorableFrom(1));
        }
    }
}
