package io.etcdaws.it.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.backup.changes.ChangeFileListener;
import io.etcdaws.backup.changes.FetchedChanges;
import io.etcdaws.backup.restore.rules.PointInTime;
import io.etcdaws.it.KeyClient;
import io.etcdaws.it.LabGroup;
import io.etcdaws.it.LabNode;
import io.etcdaws.it.Processes;
import io.etcdaws.it.RecordingTest;
import java.io.IOException;
import java.nio.file.Files;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.OptionalLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The recorder asks real etcd about many leases at once. */
@Tag("set-ups")
class ManyLeasesIT extends RecordingTest {
    private static final int LEASES = 200;
    /** Other jobs log in, too. */
    private static final int MOST_LOGINS = 8;

    @Test
    void recordsEachTimeToLiveWithFewLoginsIfEtcdRefusesTheFirstRequests() throws IOException {
        LabGroup group = groupOf(1).serving();
        LabNode node = group.node(0)
                .with("ETCD_AWS_ETCD_USERNAME", "root")
                .with(
                        "ETCD_AWS_ETCD_PASSWORD_FILE",
                        Files.writeString(directory.resolve("secret"), "secret").toString());
        Recorded cluster = recorded(group);
        long pid = cluster.program().process().pid();

        Processes.run("kill -STOP " + pid);
        Map<Long, OptionalLong> granted = new LinkedHashMap<>();
        for (int number = 0; number < LEASES; number++) {
            long lease = cluster.etcd().grant(1000 + number);
            granted.put(lease, OptionalLong.of(1000 + number));
            cluster.etcd().call("kv/put", KeyClient.put("key" + number, "value", lease));
        }
        requireLogin(node);
        Processes.run("kill -CONT " + pid);
        awaitSaved(cluster.files(), 1 + LEASES);

        Map<Long, OptionalLong> recorded = new LinkedHashMap<>();
        FetchedChanges.from(
                        cluster.files(),
                        1,
                        PointInTime.LATEST,
                        Long.MAX_VALUE,
                        Files.createTempDirectory(directory, "copy"))
                .read(1, new ChangeFileListener() {
                    @Override
                    public void lease(long id, OptionalLong seconds) {
                        recorded.putIfAbsent(id, seconds);
                    }
                });
        assertEquals(granted, recorded);
        long refused = calls(node, "LeaseTimeToLive") - LEASES;
        assertTrue(refused > 0, "etcd has refused no request");
        long logins = calls(node, "Authenticate");
        assertTrue(logins <= MOST_LOGINS, logins + " logins");
    }

    private static long calls(LabNode node, String method) {
        return Processes.shell("curl -sS --noproxy '*' " + node.labUrl() + "/metrics")
                .succeeded()
                .lines()
                .filter(it -> it.startsWith("grpc_server_started_total{grpc_method=\"" + method + "\""))
                .mapToLong(it -> Long.parseLong(it.substring(it.lastIndexOf(' ') + 1)))
                .sum();
    }
}
