package io.etcdaws.platform.files;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/** Reads a whole file up to a limit, so that a wrong or endless one cannot fill the memory. See docs/reference/limits.md. */
public final class SizeLimitedReader {
    public static final int KIB = 1024;
    public static final int MIB = 1024 * KIB;

    private SizeLimitedReader() {}

    /** Reads UTF-8, and keeps a byte order mark and line ends as they are. */
    public static String readText(Path file, int limitBytes) throws IOException {
        return new String(readBytes(file, limitBytes), StandardCharsets.UTF_8);
    }

    /** Counts while it reads, because pipes, devices and /proc state no size. */
    public static byte[] readBytes(Path file, int limitBytes) throws IOException {
        try (InputStream content = Files.newInputStream(file)) {
            return readBytes(content, file.toString(), limitBytes);
        }
    }

    /** Leaves the stream open. The name is for the {@link FileTooLargeException}. */
    public static byte[] readBytes(InputStream content, String name, int limitBytes) throws IOException {
        byte[] bytes = content.readNBytes(limitBytes);
        if (bytes.length == limitBytes && content.read() >= 0) {
            throw new FileTooLargeException(name, describe(limitBytes));
        }
        return bytes;
    }

    /** Such as "64 KiB". */
    public static String describe(int limitBytes) {
        if (limitBytes % MIB == 0) {
            return limitBytes / MIB + " MiB";
        }
        return limitBytes % KIB == 0 ? limitBytes / KIB + " KiB" : limitBytes + " bytes";
    }
}
