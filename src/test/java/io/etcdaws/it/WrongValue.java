package io.etcdaws.it;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import org.awaitility.Awaitility;

/** Changes one value in the database file of a running etcd, as a failing disk does. etcd has no checksum that would show it. */
public final class WrongValue {
    public static final String KEY = "balance";
    public static final String RIGHT = "the-right-value";
    public static final String WRONG = "the-WRONG-value";

    private WrongValue() {}

    public static void writeRight(LabNode node) {
        Awaitility.await("a write")
                .until(() -> EtcdGateway.put(node, KEY, RIGHT.getBytes(StandardCharsets.UTF_8), Duration.ofSeconds(5)));
    }

    public static void plant(LabNode node) {
        // etcd may not have written the value yet, or may be moving it to another page.
        Awaitility.await("the wrong value on " + node.id())
                .during(Duration.ofMillis(500))
                .until(() -> {
                    Spoiling.replace(Spoiling.database(node), RIGHT, WRONG);
                    Processes.Result read = get(node);
                    if (read.stdout().strip().equals(RIGHT)) {
                        // An idle etcd can keep serving the value from memory.
                        node.etcdctl("put", "after-" + KEY, "");
                    }
                    // With its own check, etcd may find the value first.
                    return read.stdout().strip().equals(WRONG) || read.stderr().contains("corrupt cluster");
                });
    }

    private static Processes.Result get(LabNode node) {
        return node.etcdctl("get", KEY, "--consistency=s", "--print-value-only");
    }
}
