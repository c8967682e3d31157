package io.etcdaws.released;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/** A line of {@code releases.txt}. The README beside that list explains the files of a release. */
public record Release(String version, String commit) {
    static final Path DIRECTORY = Path.of("src/test/resources/released");
    private static final Map<Release, Path> COPIES = new ConcurrentHashMap<>();

    /** Oldest first. */
    public static List<Release> each() {
        return linesOf(DIRECTORY.resolve("releases.txt")).stream()
                .map(line -> line.split(" ", 2))
                .map(words -> new Release(words[0], words[1]))
                .toList();
    }

    /** The name is a commit, or a version that only one release has. */
    public static Release named(String name) {
        List<Release> found = each().stream()
                .filter(it -> it.version.equals(name) || it.commit.equals(name))
                .toList();
        assertEquals(1, found.size(), "the releases with the name " + name);
        return found.getFirst();
    }

    public static List<Release> since(String name) {
        List<Release> all = each();
        return all.subList(all.indexOf(named(name)), all.size());
    }

    public static Release last() {
        List<Release> all = each();
        return all.getLast();
    }

    /** A copy of its folder that has files in the place of links, because the program follows no link to its own files. */
    public Path files() {
        return COPIES.computeIfAbsent(this, _ -> assertDoesNotThrow(this::copyFolder));
    }

    private Path copyFolder() throws IOException {
        Path folder = DIRECTORY.resolve(commit);
        Path copy = Files.createTempDirectory("released-" + commit);
        copy.toFile().deleteOnExit();
        try (Stream<Path> all = Files.walk(folder)) {
            for (Path path : all.skip(1).toList()) {
                Files.copy(path, copy.resolve(folder.relativize(path))).toFile().deleteOnExit();
            }
        }
        return copy;
    }

    /** Its sources, with {@code target/etcd-aws.jar}. The first call on a machine builds it, which takes minutes. */
    public Path built() {
        ProcessBuilder builder = new ProcessBuilder("scripts/lab/tools/setup", "--release", commit);
        return assertDoesNotThrow(() -> {
            Process setup = builder.redirectErrorStream(true).start();
            String said = new String(setup.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip();
            assertEquals(0, setup.waitFor(), said);
            return Path.of(said.substring(said.lastIndexOf('\n') + 1));
        });
    }

    /** Without comments and empty lines. */
    static List<String> linesOf(Path file) {
        return assertDoesNotThrow(() -> Files.readAllLines(file)).stream()
                .filter(line -> !line.isBlank() && !line.startsWith("#"))
                .toList();
    }

    @Override
    public String toString() {
        return version + " (" + commit + ")";
    }
}
