package io.etcdaws.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.node.Machine.Access;
import io.etcdaws.node.setup.FakeHost;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class MachineTest {
    @TempDir
    Path root;

    private final List<List<String>> calls = new ArrayList<>();

    private Machine machine() {
        return new Machine(root, (command, _) -> {
            calls.add(command);
            return new ProgramRunner.Result(0, "", "");
        });
    }

    @Test
    void putReportsOnlyAChangeOfTheContent() throws IOException {
        assertTrue(machine().put("/etc/a/key", "one", Access.PUBLIC));
        assertFalse(machine().put("/etc/a/key", "one", new Access("root:etcd", "rw-r-----")));

        Path file = root.resolve("etc/a/key");
        assertEquals("rw-r-----", PosixFilePermissions.toString(Files.getPosixFilePermissions(file)));
        assertEquals(List.of("chown", "root:etcd", file.toString()), calls.get(1));
        assertTrue(machine().put("/etc/a/key", "two", Access.PUBLIC));
        assertEquals(Optional.of("two"), machine().read("/etc/a/key"));
    }

    @Test
    void storedOptionsAreFoundByName() throws IOException {
        assertEquals(Optional.empty(), StoredSetupOptions.read(machine()));
        machine().put(StoredSetupOptions.FILE, "--tls-name\na\n--metrics\n--tls-name\nb c\n", Access.PRIVATE);

        assertEquals(
                List.of("a", "b c"),
                StoredSetupOptions.read(machine()).orElseThrow().values("--tls-name"));
    }

    @Test
    void aProgramFailsWithItsOwnWords() throws IOException {
        ProgramRunner programs = new ChildProcessRunner(Map.of("WORD", "no"));

        IOException failure =
                assertThrows(IOException.class, () -> programs.require("sh", "-c", "echo $WORD >&2; exit 3"));

        assertTrue(String.valueOf(failure.getMessage()).endsWith("failed with exit code 3: no"), failure.getMessage());
        assertEquals(127, programs.run(root.resolve("missing").toString()).exitCode());
    }

    @Test
    void thePasswordOfAUrlReachesCurlInAFileAndIsNotInTheFailure() {
        String url = "https://me:hunter2@files.invalid/a";
        ProgramRunner curl = (command, _) -> {
            assertFalse(command.toString().contains("hunter2"));
            assertEquals(
                    "url = \"" + url + "\"\n",
                    Files.readString(Path.of(command.getLast().substring("-K".length()))));
            return new ProgramRunner.Result(22, "", "denied");
        };
        Downloader downloader = new Downloader(curl, Map.of(), () -> {
            throw new AssertionError("AWS is not needed");
        });

        assertEquals(
                "cannot fetch https://***@files.invalid/a: denied",
                assertThrows(IOException.class, () -> downloader.fetch(url, root.resolve("a")))
                        .getMessage());
    }

    @Test
    void aCopyThatFailsWithOnlyAReasonNamesItsTarget(@TempDir Path unreadable) throws IOException {
        Machine other = new FakeHost(unreadable).machine;
        IOException failure =
                assertThrows(IOException.class, () -> other.put("/target", unreadable, Machine.Access.PUBLIC));
        assertEquals(other.path("/target") + ": Is a directory", failure.getMessage());
    }
}
