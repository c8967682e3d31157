package io.etcdaws.released;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.health.server.PresentEndpoint;
import io.etcdaws.platform.config.PresentConfiguration;
import io.etcdaws.sandbox.PresentSandbox;
import io.etcdaws.startup.wiring.PresentCommands;
import io.etcdaws.startup.wiring.PresentJson;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Fails if the program has lost a part of a release's interface. The README in {@code src/test/resources/released} explains the lists. */
@Tag("thorough")
class InterfaceTest {
    private static final Path CONTRADICTIONS = Release.DIRECTORY.resolve("contradictions.txt");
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
        String name = topic + ".txt";
        Path today = Files.write(Files.createDirectories(PRESENT).resolve(name), present);
        List<String> missing = new ArrayList<>();
        for (Release release : Release.each()) {
            promised(release, topic).stream()
                    .filter(line -> !present.contains(line))
                    .forEach(line -> missing.add("  " + release + ": " + line));
        }
        assertTrue(missing.isEmpty(), () -> """
                These parts of a released interface were removed, renamed or retyped:
                %s
                Restore them. A new form may stand beside the old one, as in LegacyFieldNames. Do not edit the lists of a release.
                Today's interface is in %s. See also %s/README.md
                """.formatted(String.join("\n", missing), today, Release.DIRECTORY));
    }

    private static List<String> promised(Release release, String topic) {
        List<String> lines = release.interfaceLines(topic);
        assertFalse(lines.isEmpty(), () -> release + " has no line about " + topic);
        for (String entry : Release.linesOf(CONTRADICTIONS)) {
            Contradiction it = Contradiction.parse(entry);
            if (it.release().equals(release.commit()) && it.topic().equals(topic)) {
                List<String> changed = lines.stream().flatMap(it::apply).toList();
                assertFalse(
                        changed.equals(lines), () -> "remove this unused line from " + CONTRADICTIONS + ": " + entry);
                lines = changed;
            }
        }
        return lines;
    }
}
