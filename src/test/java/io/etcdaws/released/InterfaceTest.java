package io.etcdaws.released;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.health.server.PresentEndpoint;
import io.etcdaws.platform.config.PresentConfiguration;
import io.etcdaws.sandbox.PresentSandbox;
import io.etcdaws.startup.wiring.PresentCommands;
import io.etcdaws.startup.wiring.PresentJson;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Fails if the program has lost a part of a release's interface. The README in {@code src/test/resources/released} explains the lists. */
class InterfaceTest {
    private static final Path RELEASED = Path.of("src/test/resources/released");
    private static final Path CONTRADICTIONS = RELEASED.resolve("contradictions.txt");
    private static final Path PRESENT = Path.of("target/interface");

    /** In the list of one release, lines with {@code text} count with its replacement, or not at all. */
    private record Contradiction(String release, String topic, String text, String replacement) {
        static Contradiction parse(String line) {
            String[] cells = line.split(" +\\| +", -1);
            assertEquals(
                    4, cells.length, () -> CONTRADICTIONS + " needs RELEASE | TOPIC | TEXT | REPLACEMENT: " + line);
            return new Contradiction(cells[0], cells[1], cells[2], cells[3]);
        }

        Stream<String> apply(String line) {
            boolean dropped = line.contains(text) && replacement.equals("(gone)");
            return dropped ? Stream.empty() : Stream.of(line.replace(text, replacement));
        }
    }

    @Test
    void keepsTheCommandsAndOptions() throws IOException {
        assertKeeps("commands", PresentCommands.commandLines());
    }

    @Test
    void keepsTheExitCodes() throws IOException {
        assertKeeps("exit-codes", PresentCommands.exitCodes());
    }

    @Test
    void keepsTheCommandsOfTheSandbox() throws IOException {
        assertKeeps("sandbox", PresentSandbox.commands());
    }

    @Test
    void keepsTheKeysAndVariables(@TempDir Path directory) throws IOException {
        assertKeeps("configuration", new PresentConfiguration(directory).lines());
    }

    @Test
    void keepsTheJsonFields() throws IOException {
        assertKeeps("json", PresentJson.fields());
    }

    @Test
    void keepsTheRoutes() throws IOException {
        assertKeeps("routes", PresentEndpoint.routes());
    }

    @Test
    void keepsTheMetrics() throws IOException {
        assertKeeps("metrics", PresentEndpoint.metrics());
    }

    private static void assertKeeps(String topic, Collection<String> found) throws IOException {
        Set<String> present = new TreeSet<>(found);
        String name = "interface-" + topic + ".txt";
        Path today = Files.write(Files.createDirectories(PRESENT).resolve(name), present);
        List<String> missing = new ArrayList<>();
        for (String release : releases()) {
            promised(release, topic, RELEASED.resolve(release).resolve(name)).stream()
                    .filter(line -> !present.contains(line))
                    .forEach(line -> missing.add("  " + release + ": " + line));
        }
        assertTrue(missing.isEmpty(), () -> """
                These parts of a released interface were removed, renamed or retyped:
                %s
                Restore them. A new form may stand beside the old one, as in LegacyFieldNames. Do not edit the lists of a release.
                Today's interface is in %s. See also %s/README.md
                """.formatted(String.join("\n", missing), today, RELEASED));
    }

    private static List<String> releases() {
        File[] folders = Objects.requireNonNull(RELEASED.toFile().listFiles(File::isDirectory));
        List<String> names = Stream.of(folders).map(File::getName).sorted().toList();
        assertTrue(
                names.containsAll(List.of(
                        "eee2aa00",
                        "fb450a68",
                        "e5468a21",
                        "5e8e247d",
                        "75dae59c",
                        "590dd1c4",
                        "67242f7f",
                        "3a0f840b")),
                () -> "a release is missing in " + RELEASED);
        return names;
    }

    private static List<String> promised(String release, String topic, Path list) throws IOException {
        List<String> lines = read(list);
        assertFalse(lines.isEmpty(), list + " is empty");
        for (String entry : read(CONTRADICTIONS)) {
            Contradiction it = Contradiction.parse(entry);
            if (it.release().equals(release) && it.topic().equals(topic)) {
                List<String> changed = lines.stream().flatMap(it::apply).toList();
                assertFalse(
                        changed.equals(lines), () -> "remove this unused line from " + CONTRADICTIONS + ": " + entry);
                lines = changed;
            }
        }
        return lines;
    }

    private static List<String> read(Path file) throws IOException {
        return Files.readAllLines(file).stream()
                .filter(line -> !line.isBlank() && !line.startsWith("#"))
                .toList();
    }
}
