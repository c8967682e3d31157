package io.etcdaws.released;

import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;

import io.etcdaws.it.Tools;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The folder of a new release. {@code scripts/developer/record-release} runs each class named {@code …Capture} to fill it. */
public final class CapturedFiles {
    private CapturedFiles() {}

    /** Makes the directories above it. */
    public static Path path(String name) throws IOException {
        Path path = Path.of(Tools.required("release.folder"), name);
        Files.createDirectories(path.resolveSibling(""));
        return path;
    }

    /** Copies a file, or a directory without the hidden files of unfinished writes. */
    public static void copy(Path source, String name) throws IOException {
        try (Stream<Path> all = Files.walk(source)) {
            for (Path file : all.filter(Files::isRegularFile).toList()) {
                if (!String.valueOf(file.getFileName()).startsWith(".")) {
                    Files.write(path(name + "/" + source.relativize(file)), Files.readAllBytes(file));
                }
            }
        }
    }

    /** Adds a row for {@link EachRelease#rows}. */
    public static void expect(String name, Object... cells) throws IOException {
        String row = Stream.of(cells).map(cell -> " | " + cell).collect(Collectors.joining("", name, ""));
        Files.writeString(path("expected.txt"), row.strip() + "\n", CREATE, APPEND);
    }
}
