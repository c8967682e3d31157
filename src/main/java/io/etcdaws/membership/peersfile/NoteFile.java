package io.etcdaws.membership.peersfile;

import io.etcdaws.platform.files.FileErrors;
import io.etcdaws.platform.files.SymlinkSafeFile;
import java.io.IOException;
import java.nio.file.Path;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.function.Function;
import org.slf4j.LoggerFactory;

/** A small file beside the peers file. docs/maintainers/formats.md has the format of each. */
public record NoteFile(Path path) {
    public interface Change {
        void run() throws IOException;
    }

    public static NoteFile beside(Path peersFile, String ending) {
        return new NoteFile(EtcdStartLock.beside(peersFile, ending));
    }

    /** Returns empty if the file is missing or cannot be read, or if the parser fails. The owner of each note says what that means. */
    public <T> Optional<T> read(Function<String, T> parser) {
        try {
            return new SymlinkSafeFile(path).read().map(parser);
        } catch (IOException
                | IllegalArgumentException
                | IndexOutOfBoundsException
                | NoSuchElementException
                | DateTimeException _) {
            return Optional.empty();
        }
    }

    /** Returns whether a noted time is recent. A time in the near future counts, too, because the clock may have been set in either direction. */
    public static boolean isWithin(Duration limit, Instant noted, Instant now) {
        return Duration.between(noted, now).abs().compareTo(limit) < 0;
    }

    /** Changes a note that the decision can do without. A full disk must not keep the node from acting. */
    public static void orWarn(String failure, Change change) {
        try {
            change.run();
        } catch (IOException e) {
            LoggerFactory.getLogger(NoteFile.class).warn("{}: {}", failure, FileErrors.describe(e));
        }
    }

    public void write(String text) throws IOException {
        new SymlinkSafeFile(path).replace(text);
    }
}
