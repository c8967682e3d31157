package io.etcdaws.platform.files;

import io.etcdaws.model.advice.Problem;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Objects;

/** Says what went wrong with a file. Java's message for the two most common failures is only the path. */
public final class FileErrors {
    private FileErrors() {}

    /** The file and the reason. */
    public static String describe(IOException failure) {
        boolean bare = failure instanceof AccessDeniedException || failure instanceof NoSuchFileException;
        return bare && ((FileSystemException) failure).getReason() == null
                ? failure.getMessage() + ": " + reason(failure)
                : messageOf(failure);
    }

    /** The file and the reason, and the fix if the failure knows it. */
    public static Problem problem(IOException failure) {
        return failure instanceof Problem.Source source ? source.problem() : Problem.of(describe(failure));
    }

    /** Only the reason. */
    public static String reason(IOException failure) {
        if (failure instanceof AccessDeniedException) {
            return "permission denied";
        }
        if (failure instanceof NoSuchFileException) {
            return "no such file or directory";
        }
        return failure instanceof FileSystemException known && known.getReason() != null
                ? known.getReason()
                : messageOf(failure);
    }

    /** A closed channel or an early end has none. */
    private static String messageOf(IOException failure) {
        return Objects.requireNonNullElse(
                failure.getMessage(), failure.getClass().getSimpleName());
    }

    /** Adds the file to a failure that has only a reason, as for a full disk. */
    public static IOException at(Path file, IOException failure) {
        if (!failure.getClass().equals(IOException.class)) {
            return failure;
        }
        IOException named = new FileSystemException(file.toString(), null, failure.getMessage());
        named.initCause(failure);
        return named;
    }
}
