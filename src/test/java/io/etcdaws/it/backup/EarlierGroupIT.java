package io.etcdaws.it.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.gson.JsonObject;
import io.etcdaws.it.KeyClient;
import io.etcdaws.it.LabGroup;
import io.etcdaws.it.LabNode;
import io.etcdaws.it.Processes;
import io.etcdaws.it.RecordingTest;
import io.etcdaws.it.RestoringTest;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;

/** A group is created again with the same name and location, and without its tag. */
class EarlierGroupIT extends RecordingTest {
    @Test
    void theAdviceOfStatusBringsBackTheWritesAfterTheLastSnapshot() {
        Recorded old = recorded();
        IntStream.range(0, 50).forEach(key -> old.etcd().write("key" + key, "before"));
        old.etcd().node().run("snapshot", "save").succeeded();
        IntStream.range(49, 100).forEach(key -> old.etcd().write("key" + key, "after"));
        JsonObject written = old.etcd().all();
        awaitSaved(old.files(), KeyClient.revisionIn(written));
        kill(old.program());
        LabNode node = backedUp(loseAll(old.group())).with("ETCD_AWS_SNAPSHOT_INTERVAL", "12h");
        old.group().cloud().tag("etcd-aws:cluster-id", "");
        node.machine().boot();
        node.machine().supervise();
        LabGroup.awaitHealthy(List.of(node));

        Processes.Result status = Awaitility.await("the advice")
                .atMost(Duration.ofMinutes(1))
                .until(() -> node.run("status"), it -> it.stdout().contains("earlier cluster"));
        node.run(RestoringTest.adviceIn(status.stdout(), "--yes")).succeeded();

        assertEquals(100, KeyClient.keysIn(written).size());
        assertEquals(KeyClient.keysIn(written), KeyClient.keysIn(new KeyClient(node).all()), status::toString);
    }
}
