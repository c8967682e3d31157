package io.etcdaws.membership.rules;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;

/** Checks that every file in {@code scenarios} produces its expected decision. */
class ScenarioTest {
    private static final File FOLDER = new File("src/test/resources/scenarios");

    @TempDir
    private Path temporary = Path.of("");

    @TestFactory
    Stream<DynamicTest> scenarios() {
        File[] files = Objects.requireNonNull(FOLDER.listFiles((_, name) -> name.endsWith(".conf")));
        return Arrays.stream(files).sorted().map(file -> {
            Scenario scenario = Scenario.read(file);
            return DynamicTest.dynamicTest(scenario.title(), file.toURI(), () -> check(scenario));
        });
    }

    private static void check(Scenario scenario) {
        Decisions.assertDecides(scenario.rule(), scenario.decision(), scenario.reason(), scenario.scene());
        assertEquals(scenario.file(), Decisions.file(scenario.scene().decide()));
    }

    @Test
    void aMistakeInAScenarioIsNamedWithItsFileAndKey() throws IOException {
        assertMistake("member = [a]", "broken.conf: member: no such key");
        assertMistake("members = [\"1 i-0000000a\"]", "broken.conf: members: '1 i-0000000a' should be: <id>");
        assertMistake("data = full", "broken.conf: data: is none of holds-data, empty, unknown, member");
        assertMistake("sightings { 3 = \"- running inside 1m 2\" }", "broken.conf: sightings: 'inside' is none of");
    }

    private void assertMistake(String line, String message) throws IOException {
        Path file = temporary.resolve("broken.conf");
        Files.writeString(file, """
                title = "t", why = "w", self = a, decision = converged, reason = "r"
                %s
                """.formatted(line));
        Exception mistake = assertThrows(IllegalArgumentException.class, () -> Scenario.read(file.toFile()));
        assertTrue(String.valueOf(mistake.getMessage()).startsWith(message), mistake.getMessage());
    }
}
