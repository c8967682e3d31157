package io.etcdaws.membership;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.etcdaws.platform.ExitCode;
import io.etcdaws.startup.wiring.CommandLines;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DataIdCommandTest {
    private final CommandLines lines = new CommandLines();

    @Test
    void itPrintsTheMemberAndThenTheCluster() {
        assertEquals(ExitCode.DONE, lines.run("data-id src/test/resources/released/fb450a68/stored/data"));
        assertEquals("1121dc77de07b2fc 1e8aba2dfc0e331f\n", lines.results());
    }

    @Test
    void aDirectoryWithoutDataFails(@TempDir Path empty) {
        assertEquals(1, lines.run("data-id " + empty).code());
        assertEquals("", lines.results());
    }
}
