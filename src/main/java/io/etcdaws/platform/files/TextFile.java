package io.etcdaws.platform.files;

import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Path;

/** Reads a file that a person has saved with an editor. */
public final class TextFile {
    private TextFile() {}

    /**
     * Reads UTF-8, without a byte order mark, and with LF as the line end. An invalid byte becomes U+FFFD. That is harmless in a comment, so the
     * caller refuses it in a value.
     */
    public static String read(Path file, int limitBytes) throws IOException {
        String text = SizeLimitedReader.readText(file, limitBytes);
        if (text.contains("\0")) {
            throw new FileSystemException(
                    file.toString(), null, "UTF-16 or binary, not text in UTF-8. Save it as UTF-8");
        }
        return text.replaceFirst("^\ufeff", "").replaceAll("\r\n?", "\n");
    }
}
