package io.etcdaws.membership.peersfile;

import io.etcdaws.model.read.ReadResult;
import io.etcdaws.model.read.ReadResult.Absent;
import io.etcdaws.model.read.ReadResult.Known;
import io.etcdaws.model.read.ReadResult.Unreadable;
import io.etcdaws.platform.files.FileErrors;
import io.etcdaws.platform.files.SizeLimitedReader;
import io.etcdaws.platform.files.SymlinkSafeFile;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.util.NoSuchElementException;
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

    /** Reads the note. It is unreadable if the parser fails, too. The owner of each note says what follows from that. */
    public <T> ReadResult<T> read(Function<String, T> parser) {
        try {
            return new Known<>(parser.apply(new SymlinkSafeFile(path).readText(SizeLimitedReader.MIB)));
        } catch (NoSuchFileException _) {
            return new Absent<>();
        } catch (IOException e) {
            return new Unreadable<>(FileErrors.describe(e));
        } catch (IllegalArgumentException | IndexOutOfBoundsException | NoSuchElementException | DateTimeException _) {
            return new Unreadable<>(path + " has an unknown format");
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
