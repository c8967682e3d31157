package io.etcdaws.platform.os;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;
import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;

import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.UUID;

/**
 * A directory that only this user can read. It is deleted when it is closed, or when this process ends. A lock marks it as in use, so
 * after a crash it is deleted when the same user creates the next one beside it.
 */
public final class ScratchDirectory implements Closeable {
    /** For databases. */
    public static final Path ON_DISK = Path.of("/var/tmp");

    /** May be in memory. */
    public static final Path TEMPORARY = Path.of(System.getProperty("java.io.tmpdir"));

    private static final String PREFIX = "etcd-aws-scratch-";

    /** A process never tests its own locks: closing any channel of a file releases them. */
    private static final String OWN_PREFIX =
            PREFIX + UUID.randomUUID().toString().substring(0, 8) + "-";

    private static final String LOCK = "lock";
    private static final String FILES = "files";
    private static final String TRASH = "trash";

    private final Path top;
    private final FileChannel lock;

    private ScratchDirectory(Path top) throws IOException {
        this.top = top;
        this.lock = FileChannel.open(top.resolve(LOCK), CREATE, WRITE, NOFOLLOW_LINKS);
    }

    public static ScratchDirectory in(Path parent) throws IOException {
        ScratchDirectory created =
                AtExit.open(() -> new ScratchDirectory(Files.createTempDirectory(parent, OWN_PREFIX)));
        try (DirectoryStream<Path> others = Files.newDirectoryStream(parent, PREFIX + "*")) {
            created.lock.tryLock();
            Files.createDirectory(created.path());
            others.forEach(created::deleteIfAbandoned);
            return created;
        } catch (IOException e) {
            created.close();
            throw e;
        }
    }

    /** Frees the space that killed processes have left there. It writes nothing unless there is such a directory. */
    public static void deleteAbandoned(Path parent) throws IOException {
        String[] found = parent.toFile().list((_, name) -> name.startsWith(PREFIX));
        if (found != null && found.length > 0 && Files.isWritable(parent)) {
            in(parent).close();
        }
    }

    /** Contains the {@link #path} and the lock. */
    public Path top() {
        return top;
    }

    public Path path() {
        return top.resolve(FILES);
    }

    private void deleteIfAbandoned(Path other) {
        try {
            // Without content, its creator may be about to lock it.
            if (!String.valueOf(other.getFileName()).startsWith(OWN_PREFIX)
                    && Files.getOwner(other, NOFOLLOW_LINKS).equals(Files.getOwner(top))
                    && Files.isDirectory(other, NOFOLLOW_LINKS)
                    && (Files.exists(other.resolve(FILES)) || Files.exists(other.resolve(TRASH)))) {
                ScratchDirectory found = new ScratchDirectory(other);
                try (found.lock) {
                    if (found.lock.tryLock() != null) {
                        found.close();
                    }
                }
            }
        } catch (IOException | OverlappingFileLockException _) {
            // Another thread or process is deleting it, or the next one tries again.
        }
    }

    @Override
    public synchronized void close() throws IOException {
        if (!lock.isOpen()) {
            return;
        }
        try (lock) {
            // All files vanish at once. A thread that still runs must not move half of a data directory into place.
            deleteTree(top.resolve(TRASH));
            path().toFile().renameTo(top.resolve(TRASH).toFile());
            deleteTree(top.resolve(TRASH));
            deleteTop();
        } finally {
            AtExit.remove(this);
        }
    }

    private void deleteTop() throws IOException {
        try {
            deleteTree(top);
        } catch (DirectoryNotEmptyException _) {
            // Another process has just created the lock again, to test it. It gets that lock, and deletes the rest.
        }
    }

    /** Deletes a file or a directory with its content, if it exists. Follows no link. */
    public static void deleteTree(Path path) throws IOException {
        if (Files.isDirectory(path, NOFOLLOW_LINKS)) {
            try (DirectoryStream<Path> children = Files.newDirectoryStream(path)) {
                for (Path child : children) {
                    deleteTree(child);
                }
            } catch (NoSuchFileException _) {
                // Another process has just deleted it.
            }
        }
        Files.deleteIfExists(path);
    }
}
