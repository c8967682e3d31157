package io.etcdaws.platform.datadir;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * The files of an etcd that exited during its first start. etcd creates its database before its write-ahead log. Such a
 * member has never voted, and etcd starts with these files as with none.
 */
final class FailedFirstStartData {
    /** A bucket that each member's database has. */
    private static final String BUCKET = "cluster";

    /** etcd reserves 16 MB at once. */
    private static final long MOST_BYTES = 32 << 20;

    private FailedFirstStartData() {}

    /** Whether a member's directory contains nothing else. */
    static boolean isAllIn(Path member) throws IOException {
        Path snapshots = member.resolve("snap");
        if (!Files.isDirectory(snapshots)) {
            return false;
        }
        try (DirectoryStream<Path> files = Files.newDirectoryStream(snapshots)) {
            for (Path file : files) {
                if (!file.endsWith("db") || Files.size(file) > MOST_BYTES || EtcdData.contains(file, BUCKET)) {
                    return false;
                }
            }
        }
        return true;
    }
}
