package io.etcdaws.it;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.it.Processes.Result;
import io.etcdaws.it.Tools.Etcd;
import io.etcdaws.sandbox.ProcessTree;
import java.nio.file.Files;
import java.nio.file.Path;
import org.awaitility.Awaitility;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Base class for tests of the whole program. Each test has its own group. */
abstract class WholeProgramTest {
    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path directory = Path.of("unset");

    private @Nullable LabGroup group;

    /** A group of that many instances; the only one in its AWS. */
    LabGroup groupOf(int desired) {
        return groupOf(desired, Etcd.V3_5);
    }

    LabGroup groupOf(int desired, Etcd version, String... etcdFlags) {
        LabGroup made = new LabGroup(desired, directory, version, etcdFlags);
        group = made;
        return made;
    }

    @AfterEach
    void closeGroup() {
        if (group != null) {
            group.close();
        }
    }

    /** Checks that a node does not start etcd yet, and names what it waits for. */
    static void assertWaits(String forWhat, LabNode node) {
        Processes.Running run = node.start("--once");
        try {
            Awaitility.await(node.id() + " to wait for " + forWhat)
                    .until(() -> Files.readAllLines(run.stderr()).stream()
                            .anyMatch(line -> line.contains("waiting ") && line.contains(forWhat)));
            assertTrue(run.process().isAlive());
        } finally {
            ProcessTree.kill(run.process());
        }
        assertFalse(Files.exists(node.peersFile()));
    }

    /** Checks a run's exit code and its message on standard error. */
    static void assertEnds(int exitCode, String said, Result result) {
        assertEquals(exitCode, result.exitCode(), result::toString);
        assertTrue(result.stderr().contains(said), () -> "'" + said + "' was not said: " + result);
    }
}
