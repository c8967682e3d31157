package io.etcdaws.released;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import java.io.File;
import java.nio.file.Files;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Finds names to try where the program cannot list its own, such as the routes in a {@code switch}. */
public final class Literals {
    private Literals() {}

    /** The string literals that match a pattern, in the source of a package such as {@code platform/cli}. */
    public static List<String> in(String packageName, String pattern) {
        Pattern quoted = Pattern.compile("\"(" + pattern + ")\"");
        File[] files = new File("src/main/java/io/etcdaws", packageName).listFiles(File::isFile);
        return Stream.of(Objects.requireNonNull(files, packageName))
                .map(file -> assertDoesNotThrow(() -> Files.readString(file.toPath())))
                .flatMap(source -> quoted.matcher(source).results())
                .map(match -> match.group(1))
                .distinct()
                .toList();
    }
}
