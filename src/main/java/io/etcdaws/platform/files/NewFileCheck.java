package io.etcdaws.platform.files;

import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;

/** Keeps a command from overwriting a file that the operator has named. */
public final class NewFileCheck {
    private NewFileCheck() {}

    public static Path require(Path file) throws IOException {
        if (Files.exists(file, LinkOption.NOFOLLOW_LINKS)) {
            throw new FileAlreadyExistsException(file + " exists; name a new file");
        }
        return file;
    }
}
