package io.etcdaws.node.certificates.commands;

import static io.etcdaws.node.certificates.TestNode.AUTHORITY;
import static io.etcdaws.node.certificates.TestNode.CLIENT;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.node.ProgramRunner;
import io.etcdaws.node.certificates.TestNode;
import io.etcdaws.node.rules.certificates.PkiFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Fails each step of a renewal in turn. */
@Tag("thorough")
class FailedRenewalTest {
    private final NodeCommands commands;
    private final TestNode node;

    FailedRenewalTest(@TempDir Path root) throws IOException {
        commands = new NodeCommands(root);
        node = commands.node;
        commands.setUp("--tls-authority", AUTHORITY, "--tls-client", CLIENT);
        node.write(AUTHORITY, "");
        commands.run("renew");
        // All files are due.
        node.write(AUTHORITY, commands.run("authority"));
        Files.delete(node.path(PkiFile.NODE_KEY));
    }

    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "JSON")
    void aFileThatCannotBeWrittenOrRenamedLeavesAllAsTheyWere(PkiFile failing) throws IOException {
        node.chown =
                file -> new ProgramRunner.Result(file.toString().contains("." + failing + ".") ? 1 : 0, "", "no space");
        commands.assertRefused("renew", "nothing was changed: chown");

        // The new file vanishes when the last one is written.
        node.chown = file -> {
            if (file.toString().contains("." + PkiFile.TOKEN_KEY + ".")) {
                assertDoesNotThrow(
                        () -> Files.delete(failing == PkiFile.TOKEN_KEY ? file : file.resolveSibling(failing.name())));
            }
            return new ProgramRunner.Result(0, "", "");
        };
        commands.assertRefused("renew", "nothing was changed");
    }

    @Test
    void theNextRenewalCompletesOneThatWasKilledBetweenTwoRenames() throws IOException {
        Map<Path, String> before = node.files();
        List<String> order = commands.run("renew").lines().toList();
        assertEquals(7, order.size());
        for (int renamed = 1; renamed < order.size(); renamed++) {
            List<String> left = order.subList(renamed, order.size());
            for (String file : left) {
                node.write(file, before.getOrDefault(node.machine.path(file), ""));
            }
            assertTrue(commands.run("renew").lines().toList().containsAll(left));
            assertEquals("", commands.run("renew"));
        }
    }

    @Test
    void aFailureAfterANewAuthorityNamesIt() throws IOException {
        node.write(AUTHORITY, "");
        Files.delete(node.path(PkiFile.CA));
        node.chown = file -> new ProgramRunner.Result(Files.isDirectory(file) ? 0 : 1, "", "no space");
        commands.assertFails("renew", "Already done: create an authority in " + AUTHORITY);
        assertFalse(commands.lines.results().contains("nothing was changed"));
    }
}
