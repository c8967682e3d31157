package io.etcdaws.datadir;

import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * The files of an etcd that exited during its first start. etcd creates its database before its write-ahead log. Such a
 * member has never voted, and etcd starts with these files as with none.
 */
final class UnusedDatabase {
    /** A bucket that each member's database has. */
    private static final String BUCKET = "cluster";

    /** etcd reserves 16 MB at once. */
    private static final long MOST_BYTES = 32 << 20;

    private UnusedDatabase() {}

    /** Whether a member's directory contains nothing else. */
    static boolean isAllIn(Path member) throws IOException {
        Path snapshots = member.resolve("snap");
        if (!Files.isDirectory(snapshots)) {
            return false;
        }
        try (DirectoryStream<Path> files = Files.newDirectoryStream(snapshots)) {
            for (Path file : files) {
                if (!file.endsWith("db") || Files.size(file) > MOST_BYTES || hasBucket(file)) {
                    return false;
                }
            }
        }
        return true;
    }

    private static boolean hasBucket(Path database) throws IOException {
        try (InputStream in = new BufferedInputStream(Files.newInputStream(database), 1 << 16)) {
            int matched = 0;
            for (int next = in.read(); next >= 0 && matched < BUCKET.length(); next = in.read()) {
                matched = next == BUCKET.charAt(matched) ? matched + 1 : next == BUCKET.charAt(0) ? 1 : 0;
            }
            return matched == BUCKET.length();
        }
    }
}
