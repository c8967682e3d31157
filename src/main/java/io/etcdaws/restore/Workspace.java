package io.etcdaws.restore;

import io.etcdaws.model.Describe;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.stream.Stream;

/** The directory in which one run fetches and tries data. It is on etcd's disk, so that only a rename is left. Closing it deletes it. */
final class Workspace implements Closeable {
    private static final String PREFIX = "run-";

    /** For the logs of two etcds, and so that the etcd of this node can go on. */
    private static final long SPARE_BYTES = 256L * 1024 * 1024;

    private final Path parent;
    private final Path directory;

    Workspace(Path parent) {
        this.parent = parent;
        this.directory = parent.resolve(PREFIX + ProcessHandle.current().pid());
    }

    Path file(String name) throws IOException {
        if (!Files.exists(directory)) {
            deleteAbandoned();
        }
        return Files.createDirectories(directory).resolve(name);
    }

    /** A run that was killed may have left gigabytes. */
    private void deleteAbandoned() throws IOException {
        try (DirectoryStream<Path> runs =
                Files.newDirectoryStream(Files.createDirectories(parent), PREFIX + "[0-9]*")) {
            for (Path run : runs) {
                String pid = String.valueOf(run.getFileName()).substring(PREFIX.length());
                if (pid.matches("[0-9]{1,9}")
                        && ProcessHandle.of(Long.parseLong(pid)).isEmpty()) {
                    RestoredData.delete(run);
                }
            }
        }
    }

    /** The largest database that fits. A restore needs it twice at a time. */
    long room() throws IOException {
        return (Files.getFileStore(file("")).getUsableSpace() - SPARE_BYTES) / 2;
    }

    void requireRoom(String name, long size) throws IOException {
        long missing = 2 * (size - room());
        if (missing > 0) {
            throw new IOException(name + " needs " + Describe.megabytes(missing + 999_999) + " more free space in "
                    + parent.getParent()
                    + ". Enlarge the disk, or move old data (member.old-*, replaced-*.db) to another one");
        }
    }

    Path copy(Path file) throws IOException {
        requireRoom(file.toString(), Files.size(file));
        return Files.copy(file, file("copy"), StandardCopyOption.REPLACE_EXISTING);
    }

    Path copyTree(Path from, String name) throws IOException {
        Path to = file(name);
        try (Stream<Path> files = Files.walk(from)) {
            for (Path file : files.toList()) {
                Files.copy(file, to.resolve(from.relativize(file)), StandardCopyOption.COPY_ATTRIBUTES);
            }
        }
        return to;
    }

    @Override
    public void close() throws IOException {
        RestoredData.delete(directory);
        try {
            Files.deleteIfExists(parent);
        } catch (DirectoryNotEmptyException e) {
            // A restore is under way.
        }
    }
}
