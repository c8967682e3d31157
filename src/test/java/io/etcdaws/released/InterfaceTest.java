package io.etcdaws.released;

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
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Fails if the program has lost a part of the last release's interface. The README in {@code src/test/resources/released} explains the lists. */
@Tag("thorough")
class InterfaceTest {
    private static final Path PRESENT = Path.of("target/interface");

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
        Path list = Release.DIRECTORY.resolve("interface").resolve(name);
        List<String> promised = Release.linesOf(list);
        assertFalse(promised.isEmpty(), () -> list + " is empty");
        List<String> missing =
                promised.stream().filter(line -> !present.contains(line)).toList();
        assertTrue(missing.isEmpty(), () -> """
                These parts of the last release's interface were removed, renamed or retyped:
                %s
                If the manual of that release shows them, restore them, unless users gain from the break. In that case, add the
                upgrade step to CHANGELOG.md. Then delete the lines from %s. Today's interface is in %s
                """.formatted(String.join("\n", missing), list, today));
    }
}
