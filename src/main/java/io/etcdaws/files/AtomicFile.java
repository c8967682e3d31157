package io.etcdaws.files;

import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.Set;

/** Replaces a file in one step, so that a reader sees the old content or the new one, also after a crash. */
public final class AtomicFile {
    private static final Set<PosixFilePermission> FILE_MODE = PosixFilePermissions.fromString("rw-r--r--");

    private AtomicFile() {}

    /** Everybody may read the new file. */
    public static void replace(Path target, byte[] content) throws IOException {
        Path temporary = createTemporary(target);
        try (FileChannel channel = FileChannel.open(temporary, StandardOpenOption.WRITE)) {
            Channels.newOutputStream(channel).write(content);
            Files.setPosixFilePermissions(temporary, FILE_MODE);
            channel.force(true);
            Files.move(temporary, target, StandardCopyOption.ATOMIC_MOVE);
        } finally {
            Files.deleteIfExists(temporary);
        }
    }

    /** Creates a hidden file beside the target. */
    public static Path createTemporary(Path target) throws IOException {
        Path directory = target.toAbsolutePath().resolveSibling("");
        String prefix = "." + target.getFileName() + ".etcd-aws-";
        deleteAbandoned(directory, prefix);
        return Files.createTempFile(directory, prefix, ".tmp");
    }

    /** Deletes what a crash has left, if possible. Other processes may be writing, but none for an hour. */
    private static void deleteAbandoned(Path directory, String prefix) {
        FileTime hourAgo = FileTime.from(Instant.now().minus(Duration.ofHours(1)));
        try (DirectoryStream<Path> found = Files.newDirectoryStream(
                directory, file -> String.valueOf(file.getFileName()).startsWith(prefix))) {
            for (Path file : found) {
                if (Files.getLastModifiedTime(file).compareTo(hourAgo) < 0) {
                    Files.deleteIfExists(file);
                }
            }
        } catch (IOException | DirectoryIteratorException e) {
            // The next write tries again.
        }
    }
}
