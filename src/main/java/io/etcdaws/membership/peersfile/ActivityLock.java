package io.etcdaws.membership.peersfile;

import io.etcdaws.platform.os.Retry;
import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A file beside the peers file that is locked while an activity runs. If the file exists and is not locked, the activity has ended on this node. */
public record ActivityLock(Path path) {
    private static final Logger log = LoggerFactory.getLogger(ActivityLock.class);
    private static final Duration LONGEST_WAIT = Duration.ofSeconds(2);
    private static final Duration BETWEEN_ATTEMPTS = Duration.ofMillis(100);

    public enum State {
        NEVER_TAKEN,
        HELD,
        RELEASED,
        UNREADABLE
    }

    public static ActivityLock ofPeriodicMode(Path peersFile) {
        return new ActivityLock(EtcdStartLock.beside(peersFile, ".periodic"));
    }

    public static ActivityLock ofRestore(Path peersFile) {
        return new ActivityLock(EtcdStartLock.beside(peersFile, ".restore"));
    }

    /** Holds the lock until the result is closed, or the process ends. The lock only informs other processes, so the activity also runs without it. */
    public Closeable take() {
        try {
            FileChannel channel = LockFiles.open(path, () -> {});
            // Another process holds the lock for a moment when it reads the state.
            Retry retry = Retry.within(LONGEST_WAIT, BETWEEN_ATTEMPTS);
            while (channel.tryLock() == null) {
                if (!retry.pause()) {
                    log.warn("another process has locked {}. This one goes on, but status may show it as ended", path);
                    break;
                }
            }
            return channel;
        } catch (IOException | OverlappingFileLockException _) {
            return () -> {};
        }
    }

    /**
     * Returns the state of the lock. The process that holds it must not call this, because Linux releases a lock when its holder
     * closes any channel to the file.
     */
    public State state() {
        if (!Files.isRegularFile(path, LinkOption.NOFOLLOW_LINKS)) {
            return State.NEVER_TAKEN;
        }
        try (FileChannel channel = FileChannel.open(path, StandardOpenOption.READ, LinkOption.NOFOLLOW_LINKS)) {
            return channel.tryLock(0, Long.MAX_VALUE, true) == null ? State.HELD : State.RELEASED;
        } catch (IOException _) {
            return State.UNREADABLE;
        }
    }
}
