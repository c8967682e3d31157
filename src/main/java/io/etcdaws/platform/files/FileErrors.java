package io.etcdaws.platform.files;

import io.etcdaws.model.advice.Problem;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.FileSystemLoopException;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.NotLinkException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;

/** Says what went wrong with a file. Java's message for the most common failures is only the path. */
public final class FileErrors {
    private static final Map<Class<?>, String> REASONS = Map.of(
            AccessDeniedException.class, "permission denied",
            NoSuchFileException.class, "no such file or directory",
            FileAlreadyExistsException.class, "a file with that name exists already",
            NotDirectoryException.class, "not a directory",
            DirectoryNotEmptyException.class, "the directory is not empty",
            NotLinkException.class, "not a symbolic link",
            FileSystemLoopException.class, "its symbolic links form a loop");

    private FileErrors() {}

    /** The message of any failure. If that is only a file, the reason is added. */
    public static String describe(Throwable failure) {
        Throwable cause = failure.getCause();
        if (cause instanceof IOException && cause.toString().equals(failure.getMessage())) {
            return describe(cause); // A wrapper without words of its own.
        }
        return failure instanceof FileSystemException bare && bare.getReason() == null
                ? bare.getMessage() + ": " + reason(bare)
                : messageOf(failure);
    }

    /** The file and the reason, and the fix if the failure knows it. */
    public static Problem problem(IOException failure) {
        return failure instanceof Problem.Source source ? source.problem() : Problem.of(describe(failure));
    }

    /** Only the reason. */
    public static String reason(IOException failure) {
        if (!(failure instanceof FileSystemException known)) {
            return messageOf(failure);
        }
        return REASONS.getOrDefault(
                known.getClass(),
                Objects.requireNonNullElse(known.getReason(), known.getClass().getSimpleName()));
    }

    /** A closed channel or an early end has none. */
    private static String messageOf(Throwable failure) {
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
