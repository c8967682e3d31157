package io.etcdaws.membership.peersfile;

import io.etcdaws.platform.files.FileErrors;
import io.etcdaws.platform.files.LockFiles;
import io.etcdaws.platform.files.SymlinkGuard;
import io.etcdaws.platform.os.Kernel;
import io.etcdaws.platform.os.ProcessUser;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributeView;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** A lock file beside the peers file, so that only one etcd-aws process decides how etcd starts. Its modification time is the last start of etcd. */
public final class EtcdStartLock {
    /** If etcd exits within this time after its start, the peers may know the reason. */
    private static final Duration EARLY = Duration.ofMinutes(1);

    /** The locks that this process holds. Linux releases a lock when any channel to its file is closed, so no second one is opened. */
    private static final Set<Path> HELD_HERE = ConcurrentHashMap.newKeySet();

    private final Path path;
    private @Nullable FileChannel held;

    /** Creates the lock for a peers file. If the peers file is a symbolic link, the lock is beside its target. */
    public EtcdStartLock(Path peersFile) {
        this.path = beside(peersFile, ".lock");
    }

    public static Path beside(Path peersFile, String ending) {
        Path target = targetOf(peersFile.toAbsolutePath());
        return target.resolveSibling(target.getFileName() + ending);
    }

    private static Path targetOf(Path peersFile) {
        try {
            return FilesystemPeersFile.targetOf(peersFile);
        } catch (IOException _) {
            return peersFile; // cannot be written either, and that is reported then
        }
    }

    /** Takes the lock if no other process has it. Fails if the file cannot be opened or locked. */
    public synchronized boolean tryTake() throws IOException {
        if (held != null) {
            return true;
        }
        if (!HELD_HERE.add(path)) {
            return false;
        }
        try {
            FileChannel channel = open();
            try {
                held = isLocked(channel) ? null : channel;
                return held != null;
            } finally {
                if (held == null) {
                    channel.close();
                }
            }
        } catch (IOException e) {
            throw new IOException(
                    "cannot lock " + path + " (" + FileErrors.reason(e) + "). The user " + ProcessUser.name()
                            + " must be able to create and write that file",
                    e);
        } finally {
            if (held == null) {
                HELD_HERE.remove(path);
            }
        }
    }

    /** Whoever can read the file can take a shared lock, and so keep etcd from starting. */
    private FileChannel open() throws IOException {
        FileChannel channel = LockFiles.open(
                FilesystemPeersFile.withDirectory(path), () -> allowStart(Instant.EPOCH), LockFiles.NOT_FOR_OTHERS);
        LockFiles.hideFromReaders(path);
        return channel;
    }

    private static boolean isLocked(FileChannel channel) throws IOException {
        try {
            FileLock lock = channel.tryLock();
            return lock == null;
        } catch (OverlappingFileLockException _) {
            return true;
        }
    }

    public synchronized void release() {
        if (held == null) {
            return;
        }
        try {
            held.close();
        } catch (IOException _) {
            // The lock is released when the process exits.
        } finally {
            held = null;
            HELD_HERE.remove(path);
        }
    }

    public synchronized void allowStart(Instant now) {
        try {
            Path real = SymlinkGuard.resolve(path);
            if (Files.notExists(real)) {
                Files.createFile(real, LockFiles.NOT_FOR_OTHERS);
            }
            if (Files.isRegularFile(real)) {
                Files.getFileAttributeView(real, BasicFileAttributeView.class, LinkOption.NOFOLLOW_LINKS)
                        .setTimes(FileTime.from(now), null, null);
            }
            if (held != null) {
                // Java opens and closes the file to set its time, which releases the lock.
                release();
                tryTake();
            }
        } catch (IOException _) {
            // The next start then asks no peer first.
        }
    }

    /** Returns whether etcd was started shortly before, since the last boot. */
    public boolean startedShortlyBefore(Instant now) {
        try {
            Duration since = Duration.between(Files.getLastModifiedTime(path).toInstant(), now);
            return since.abs().compareTo(EARLY) < 0 && since.compareTo(upFor()) < 0;
        } catch (IOException _) {
            return false;
        }
    }

    public boolean startedSinceBoot(Instant now) {
        try {
            return Files.getLastModifiedTime(path).toInstant().isAfter(now.minus(upFor()));
        } catch (IOException _) {
            return false;
        }
    }

    private static Duration upFor() throws IOException {
        return Kernel.uptime().orElse(EARLY);
    }
}
