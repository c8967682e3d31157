package io.etcdaws.membership.peersfile;

import io.etcdaws.platform.files.FileErrors;
import io.etcdaws.platform.files.LockFiles;
import io.etcdaws.platform.files.SizeLimitedReader;
import io.etcdaws.platform.os.Retry;
import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A file beside the peers file that is locked while an activity runs. If the file exists and is not locked, the activity has ended on this node. */
public record ActivityLock(Path path) {
    private static final Logger log = LoggerFactory.getLogger(ActivityLock.class);
    private static final Duration LONGEST_WAIT = Duration.ofSeconds(2);
    private static final Duration BETWEEN_ATTEMPTS = Duration.ofMillis(100);

    /** The holders of the locks that this process has taken alone. It must not open their files again, see {@link #state}. */
    private static final Map<Path, String> HELD_HERE = new ConcurrentHashMap<>();

    /** The result of {@link #takeAlone}. */
    public sealed interface Attempt {}

    /** The activity may run until this is closed, or the process ends. */
    public record Taken(Closeable lock) implements Attempt {}

    /** The activity is already running. The text is empty if its process has not written one. */
    public record HeldBy(String holder) implements Attempt {}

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
            FileChannel channel = LockFiles.open(FilesystemPeersFile.withDirectory(path), () -> {});
            // Another process holds the lock for a moment when it reads the state.
            Retry retry = Retry.within(LONGEST_WAIT, BETWEEN_ATTEMPTS);
            while (channel.tryLock() == null) {
                if (!retry.pause()) {
                    warnOfOtherProcess();
                    break;
                }
            }
            return channel;
        } catch (IOException | OverlappingFileLockException _) {
            return () -> {};
        }
    }

    /**
     * Takes the lock for an activity that must not run twice, and writes {@code holder} into the file. Only a process that runs the activity prevents
     * that. Any user can lock the file as a reader, which must never prevent a restore.
     */
    public Attempt takeAlone(String holder) {
        String here = HELD_HERE.putIfAbsent(path, holder);
        if (here != null) {
            return new HeldBy(here);
        }
        FileChannel channel;
        try {
            channel = LockFiles.open(FilesystemPeersFile.withDirectory(path), () -> {});
        } catch (IOException e) {
            // The activity reports the cause if it cannot take the other lock in that directory.
            log.warn("cannot lock {} ({}), so this process would not notice a second one", path, FileErrors.reason(e));
            return new Taken(() -> HELD_HERE.remove(path));
        }
        Optional<String> other = Optional.empty();
        try {
            other = lockAs(holder, channel);
        } catch (IOException e) {
            log.warn("cannot lock or write {}: {}", path, FileErrors.reason(e));
        }
        if (other.isPresent()) {
            release(channel);
            return new HeldBy(other.get());
        }
        return new Taken(() -> {
            try {
                channel.truncate(0);
            } catch (IOException _) {
                // The text only counts while the file is locked.
            } finally {
                release(channel);
            }
        });
    }

    /** Returns the other holder, or empty if there is none. */
    private Optional<String> lockAs(String holder, FileChannel channel) throws IOException {
        Retry retry = Retry.within(LONGEST_WAIT, BETWEEN_ATTEMPTS);
        while (channel.tryLock() == null) {
            Optional<String> other = holderElsewhere();
            // A process that has just taken the lock has yet to write its text.
            if (other.filter(text -> !text.isEmpty()).isPresent()) {
                return other;
            }
            if (!retry.pause()) {
                if (other.isEmpty()) {
                    warnOfOtherProcess();
                }
                return other;
            }
        }
        channel.truncate(0).write(StandardCharsets.UTF_8.encode(holder + "\n"));
        return Optional.empty();
    }

    private void release(FileChannel channel) {
        try {
            channel.close();
        } catch (IOException _) {
            // The lock is released when the process exits.
        } finally {
            HELD_HERE.remove(path);
        }
    }

    private void warnOfOtherProcess() {
        log.warn("another process has locked {}. This one goes on, but status may show it as ended", path);
    }

    /** Returns the text of the process that has taken the lock alone, or empty if the activity does not run. */
    public Optional<String> holder() {
        return Optional.ofNullable(HELD_HERE.get(path)).or(this::holderElsewhere);
    }

    private Optional<String> holderElsewhere() {
        if (state() != State.HELD) {
            return Optional.empty();
        }
        try {
            return Optional.of(SizeLimitedReader.readText(path, 8 * SizeLimitedReader.KIB)
                    .replaceAll("\\p{Cntrl}", " ")
                    .strip());
        } catch (IOException _) {
            return Optional.of("");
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
