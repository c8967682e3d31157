package io.etcdaws.platform.files;

import java.io.IOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Instant;

/** Deletes the temporary files that killed writers have left, while other writers may be at work. */
public final class AbandonedFiles {
    private AbandonedFiles() {}

    /** Deletes the files whose names have the prefix, and that were last written before the time. */
    public static void delete(Path directory, String prefix, Instant before) throws IOException {
        try (DirectoryStream<Path> found = Files.newDirectoryStream(
                directory, file -> String.valueOf(file.getFileName()).startsWith(prefix))) {
            for (Path file : found) {
                deleteIfOlder(file, before);
            }
        } catch (DirectoryIteratorException e) {
            throw e.getCause();
        }
    }

    private static void deleteIfOlder(Path file, Instant time) throws IOException {
        try {
            if (Files.getLastModifiedTime(file).toInstant().isBefore(time)) {
                Files.delete(file);
            }
        } catch (NoSuchFileException _) {
            // Its writer has just finished, or another process has deleted it.
        }
    }
}
