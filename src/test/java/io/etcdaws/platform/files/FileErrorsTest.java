package io.etcdaws.platform.files;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.etcdaws.platform.CommandFailedException;
import io.etcdaws.platform.ExitCode;
import io.etcdaws.platform.jobs.JobFailure;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

class FileErrorsTest {
    @TempDir
    Path directory = Path.of("unset");

    @Test
    void neitherAJobNorACommandReportsOnlyAPath() throws IOException {
        Path file = Files.createFile(directory.resolve("file"));
        Path missing = directory.resolve("missing");

        assertReported(missing + ": no such file or directory", () -> Files.size(missing));
        assertReported(file + ": a file with that name exists already", () -> Files.createDirectories(file));
        assertReported(file + ": not a directory", () -> {
            try (var children = Files.newDirectoryStream(file)) {
                children.forEach(_ -> {});
            }
        });
        assertReported(directory + ": the directory is not empty", () -> Files.delete(directory));
        assertReported(file + ": not a symbolic link", () -> Files.readSymbolicLink(file));
    }

    @Test
    void aReasonIsNotRepeated() throws IOException {
        Path below = Files.createFile(directory.resolve("file")).resolve("below");

        assertReported(below + ": Not a directory", () -> Files.createFile(below));
    }

    private static void assertReported(String expected, Executable call) {
        IOException failure = assertThrows(IOException.class, call);
        assertEquals(expected, JobFailure.reason(failure));
        assertEquals(expected, JobFailure.reason(new UncheckedIOException(failure)));
        assertEquals(expected, FileErrors.describe(new CompletionException(failure)));
        assertEquals(
                expected,
                new CommandFailedException(ExitCode.FAILED, failure).problem().text());
    }
}
