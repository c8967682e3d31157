package io.etcdaws.it;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.awaitility.Awaitility;

/** Changes one value in the database file of a running etcd, as a failing disk does. etcd has no checksum that would show it. */
final class WrongValue {
    static final String KEY = "balance";
    static final String RIGHT = "the-right-value";
    static final String WRONG = "the-WRONG-value";

    private WrongValue() {}

    static void writeRight(LabNode node) {
        Awaitility.await("a write")
                .until(() -> EtcdGateway.put(node, KEY, RIGHT.getBytes(StandardCharsets.UTF_8), Duration.ofSeconds(5)));
    }

    static void plant(LabNode node) {
        // etcd may not have written the value yet, or may be moving it to another page.
        Awaitility.await("the wrong value on " + node.id())
                .during(Duration.ofMillis(500))
                .until(() -> {
                    overwrite(node.dataDirectory().resolve("member/snap/db"));
                    return read(node).equals(WRONG);
                });
    }

    static String read(LabNode node) {
        return node.etcdctl("get", KEY, "--consistency=s", "--print-value-only")
                .stdout()
                .strip();
    }

    private static void overwrite(Path database) throws IOException {
        String content = Files.readString(database, StandardCharsets.ISO_8859_1);
        try (RandomAccessFile file = new RandomAccessFile(database.toFile(), "rw")) {
            for (int at = content.indexOf(RIGHT); at >= 0; at = content.indexOf(RIGHT, at + 1)) {
                file.seek(at);
                file.writeBytes(WRONG);
            }
        }
    }
}
