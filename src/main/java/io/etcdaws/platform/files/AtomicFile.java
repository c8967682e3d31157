package io.etcdaws.platform.files;

import io.etcdaws.platform.os.Threads;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.Set;

/** Replaces a file in one step, so that a reader sees the old content or the new one. The new one survives a power failure. */
public final class AtomicFile {
    private static final Set<PosixFilePermission> FILE_MODE = PosixFilePermissions.fromString("rw-r--r--");

    /** Gives the new file its content and its permissions. Until then, only this user can read it. */
    public interface Filler {
        void fill(OutputStream content, Path temporary) throws IOException;
    }

    private AtomicFile() {}

    /** Everybody may read the new file. */
    public static void replace(Path target, byte[] content) throws IOException {
        replace(target, (out, temporary) -> {
            out.write(content);
            Files.setPosixFilePermissions(temporary, FILE_MODE);
        });
    }

    public static void replace(Path target, Filler filler) throws IOException {
        Path temporary = createTemporary(target);
        try {
            // Closed first, because a program cannot start while it is open for writing.
            try (FileChannel channel = FileChannel.open(temporary, StandardOpenOption.WRITE)) {
                filler.fill(Channels.newOutputStream(channel), temporary);
                channel.force(true);
            }
            DurableFiles.rename(temporary, target);
        } finally {
            Files.deleteIfExists(temporary);
        }
    }

    /** Fails if no file can be created beside the target. */
    public static void checkWritable(Path target) throws IOException {
        Files.delete(createTemporary(target));
    }

    /** Creates a hidden file beside the target. */
    private static Path createTemporary(Path target) throws IOException {
        deleteAbandoned(target);
        return Files.createTempFile(target.toAbsolutePath().resolveSibling(""), prefixFor(target), ".tmp");
    }

    static String prefixFor(Path target) {
        return "." + target.getFileName() + ".etcd-aws-";
    }

    /** Deletes what a crash has left, if possible. Other processes may be writing, but none for an hour. */
    static void deleteAbandoned(Path target) {
        Path directory = target.toAbsolutePath().resolveSibling("");
        try {
            AbandonedFiles.delete(
                    directory, prefixFor(target), Threads.wallClock().minus(Duration.ofHours(1)));
        } catch (IOException _) {
            // The next write tries again.
        }
    }
}
