package io.etcdaws.platform.files;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * Creates, renames and deletes files so that the change survives a power failure once the method has returned. {@link AtomicFile} does the
 * same for their content. Only scratch files may be changed in another way.
 */
public final class DurableFiles {
    private DurableFiles() {}

    /** Creates a directory and its missing parents. */
    public static Path createDirectories(Path directory, FileAttribute<?>... attributes) throws IOException {
        List<Path> missing = new ArrayList<>();
        for (Path path = directory.toAbsolutePath();
                path != null && !Files.isDirectory(path);
                path = path.getParent()) {
            missing.add(path);
        }
        if (!missing.isEmpty()) {
            Files.createDirectories(directory, attributes);
        }
        for (Path created : missing) {
            flushName(created);
        }
        return directory;
    }

    /** Renames in one step, in place of any file of that name. The content must be on the disk already. */
    public static void rename(Path from, Path to) throws IOException {
        Files.move(from, to, StandardCopyOption.ATOMIC_MOVE);
        flushName(to);
        if (!directoryOf(from).equals(directoryOf(to))) {
            flushName(from);
        }
    }

    /** Gives a scratch file or directory its lasting name, which must be free and on the same disk. */
    public static void keep(Path scratch, Path name) throws IOException {
        flushTree(scratch);
        Files.move(scratch, name);
        flushName(name);
    }

    /** Gives a file a second name, and fails if that name is taken. Unlike {@link #keep}, that also holds if two processes do it at once. */
    public static void link(Path name, Path existing) throws IOException {
        flushTree(existing);
        Files.createLink(name, existing);
        flushName(name);
    }

    /** Makes a symbolic link in one step, in place of any file. */
    public static void linkSymbolically(Path link, Path target) throws IOException {
        Path temporary = link.resolveSibling(link.getFileName() + ".new");
        Files.deleteIfExists(temporary);
        rename(Files.createSymbolicLink(temporary, target), link);
    }

    /** Copies a file with its attributes, or a link as a link. The copy appears as a whole, in place of any file. */
    public static void copy(Path from, Path to) throws IOException {
        Path temporary = to.resolveSibling(to.getFileName() + ".tmp");
        Files.copy(
                from,
                temporary,
                StandardCopyOption.REPLACE_EXISTING,
                StandardCopyOption.COPY_ATTRIBUTES,
                LinkOption.NOFOLLOW_LINKS);
        flushTree(temporary);
        rename(temporary, to);
    }

    /** Adds text to a file. If the file is new, only this user can read it. */
    public static void append(Path file, String text) throws IOException {
        if (!Files.exists(file)) {
            Files.createFile(file, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
            flushName(file);
        }
        Files.writeString(file, text, StandardOpenOption.APPEND, StandardOpenOption.DSYNC);
    }

    /** Deletes a file or an empty directory, and returns whether there was one. */
    public static boolean delete(Path path) throws IOException {
        boolean existed = Files.deleteIfExists(path);
        if (existed) {
            flushName(path);
        }
        return existed;
    }

    public static void flushTree(Path top) throws IOException {
        try (Stream<Path> paths = Files.walk(top)) {
            for (Path path : paths.toList()) {
                if (Files.isDirectory(path, LinkOption.NOFOLLOW_LINKS)) {
                    flushDirectory(path);
                } else if (Files.isRegularFile(path, LinkOption.NOFOLLOW_LINKS)) {
                    flush(path);
                }
            }
        } catch (UncheckedIOException e) {
            throw new IOException(FileErrors.describe(e), e);
        }
    }

    /** Waits until the disk has this name, or no longer has it. */
    static void flushName(Path path) throws IOException {
        flushDirectory(directoryOf(path));
    }

    /** Waits until the disk has the names in a directory, and its owner and mode. */
    public static void flushDirectory(Path directory) throws IOException {
        try {
            // With the dot, a pipe that another user has put in its place fails, and does not block.
            flush(directory.resolve("."));
        } catch (IOException e) {
            if (!isUnsupported(e)) {
                throw new NotFlushed(directory, e);
            }
        }
    }

    /** Some file systems cannot flush a directory, and nobody can flush one without the permission to read it. */
    private static boolean isUnsupported(IOException problem) {
        String reason = String.valueOf(problem.getMessage());
        return problem instanceof AccessDeniedException
                || reason.contains("Invalid argument")
                || reason.contains("Operation not supported");
    }

    private static void flush(Path path) throws IOException {
        // A thread that is cancelled must still complete its step, or undo it.
        boolean interrupted = Thread.interrupted();
        try (FileChannel channel = FileChannel.open(path)) {
            channel.force(true);
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    private static Path directoryOf(Path path) {
        return path.toAbsolutePath().resolveSibling("");
    }

    /** The change was made, and only the flush has failed. */
    public static final class NotFlushed extends IOException {
        private static final long serialVersionUID = 1;

        private NotFlushed(Path directory, IOException cause) {
            super(
                    "the file was written but can be lost in a power failure, because the directory " + directory
                            + " cannot be synced (" + FileErrors.describe(cause) + "). Check the disk",
                    cause);
        }
    }
}
