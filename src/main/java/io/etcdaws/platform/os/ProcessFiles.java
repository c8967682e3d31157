package io.etcdaws.platform.os;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/** Reads the directory of one process in Linux's {@code /proc}. */
public record ProcessFiles(Path directory) {
    public static ProcessFiles of(long pid) {
        return new ProcessFiles(Path.of("/proc", Long.toString(pid)));
    }

    /** The program and its arguments. */
    public List<String> commandLine() throws IOException {
        return words(Files.readAllBytes(directory.resolve("cmdline")));
    }

    public Map<String, String> environment() throws IOException {
        return parseEnvironment(Files.readAllBytes(directory.resolve("environ")));
    }

    /** Parses the content of an {@code environ} file. If a name is repeated, the first value counts, as it does for etcd. */
    public static Map<String, String> parseEnvironment(byte[] content) {
        Map<String, String> variables = new HashMap<>();
        words(content).stream()
                .map(it -> it.split("=", 2))
                .filter(parts -> parts.length == 2 && !parts[0].isEmpty())
                .forEach(parts -> variables.putIfAbsent(parts[0], parts[1]));
        return variables;
    }

    private static List<String> words(byte[] content) {
        return List.of(new String(content, UTF_8).replaceFirst("\0\\z", "").split("\0", -1));
    }

    /** The targets of its file descriptors: paths, and names such as {@code socket:[123]}. */
    public Set<String> openFiles() throws IOException {
        Set<String> targets = new HashSet<>();
        try (Stream<Path> descriptors = Files.list(directory.resolve("fd"))) {
            for (Path descriptor : descriptors.toList()) {
                try {
                    targets.add(Files.readSymbolicLink(descriptor).toString());
                } catch (NoSuchFileException _) {
                    // The process has just closed it.
                }
            }
        } catch (UncheckedIOException e) {
            throw new IOException(e);
        }
        return targets;
    }
}
