package io.etcdaws.it;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/** Does to a node's data what a bad disk does. */
public final class Spoiling {
    private static final int BLOCK_BYTES = 64 * 1024;

    private Spoiling() {}

    public static Path database(LabNode node) {
        return node.dataDirectory().resolve("member/snap/db");
    }

    public static Path log(LabNode node) {
        return node.dataDirectory().resolve("member/wal/0000000000000000-0000000000000000.wal");
    }

    /** Zeros after the two meta pages, up to the end of the file. */
    public static void damageDatabase(LabNode node) {
        Path file = database(node);
        overwrite(file, 8192, new byte[Math.max(BLOCK_BYTES, (int) file.toFile().length() - 8192)]);
    }

    /** Zeros in the middle of what etcd has written. */
    public static void tearLog(LabNode node) {
        overwrite(log(node), writtenBytes(log(node)) / 1024 * 512L, new byte[4096]);
    }

    /** etcd reserves its log with zeros. A kill can leave a new file empty. */
    public static int writtenBytes(Path file) {
        byte[] content = assertDoesNotThrow(() -> Files.readAllBytes(file));
        int end = content.length;
        while (end > 0 && content[end - 1] == 0) {
            end--;
        }
        return end;
    }

    /** Replaces a text with another of the same length. A running etcd sees that, because it maps the file. */
    public static void replace(Path file, String right, String wrong) {
        String content = assertDoesNotThrow(() -> Files.readString(file, StandardCharsets.ISO_8859_1));
        for (int at = content.indexOf(right); at >= 0; at = content.indexOf(right, at + 1)) {
            overwrite(file, at, wrong.getBytes(StandardCharsets.ISO_8859_1));
        }
    }

    public static void overwrite(Path file, long at, byte[] bytes) {
        assertDoesNotThrow(() -> {
            try (RandomAccessFile open = new RandomAccessFile(file.toFile(), "rw")) {
                open.seek(at);
                open.write(bytes);
            }
        });
    }
}
