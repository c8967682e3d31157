package io.etcdaws.platform.files;

import java.nio.file.FileSystemException;

/** A file is larger than any real one of its kind. {@link #getFile} names it, and {@link #getReason} the limit. */
public final class FileTooLargeException extends FileSystemException {
    private static final long serialVersionUID = 1L;

    FileTooLargeException(String file, String limit) {
        super(file, null, "larger than the limit of " + limit + ". Check that it is the right file");
    }
}
