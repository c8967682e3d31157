package io.etcdaws.node.certificates.commands;

import static io.etcdaws.node.certificates.TestNode.AUTHORITY;
import static io.etcdaws.node.certificates.TestNode.CLIENT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.etcdaws.node.ChildProcessRunner;
import io.etcdaws.node.StoredSetupOptions;
import io.etcdaws.node.certificates.TestNode;
import io.etcdaws.node.rules.certificates.PkiFile;
import io.etcdaws.node.rules.setup.KeyCopies;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Puts links and other files of etcd's user at each path that the commands use, as if its directory were that user's. */
@Tag("root")
class PlantedFilesTest {
    private final NodeCommands commands;
    private final TestNode node;

    PlantedFilesTest(@TempDir Path root) throws IOException {
        commands = new NodeCommands(root);
        node = commands.node;
        commands.setUp("--tls-authority", AUTHORITY, "--tls-client", CLIENT);
        node.write(AUTHORITY, "");
        commands.run("renew");
        // All files are due.
        node.write(AUTHORITY, commands.run("authority"));
        Files.delete(node.path(PkiFile.NODE_KEY));
    }

    private Path plantLink(String file) throws IOException {
        Path link = node.machine.path(file);
        Path precious = node.machine.path("/precious");
        if (Files.exists(link)) {
            Files.move(link, precious);
        } else {
            Files.writeString(precious, "kept");
        }
        Files.createSymbolicLink(link, precious);
        Files.setAttribute(link, "unix:uid", 65534, LinkOption.NOFOLLOW_LINKS);
        return precious;
    }

    static Stream<String> files() {
        return Stream.concat(Stream.of(AUTHORITY), Stream.of(PkiFile.values()).map(PkiFile::path));
    }

    @ParameterizedTest
    @MethodSource("files")
    @ValueSource(strings = {StoredSetupOptions.FILE, PkiFile.DIRECTORY, "/etc/etcd-aws", "/root"})
    void noCommandFollowsALink(String file) throws IOException {
        plantLink(file);
        for (String line : List.of("renew", "refresh", "rotate", "client kube", "check --authority " + AUTHORITY)) {
            commands.assertRefused(line, "root does not follow the link");
        }
    }

    @Test
    void noFileIsCopiedForEtcdThroughALink() throws IOException {
        node.write(KeyCopies.LIST, "/root/key.pem\n");
        commands.setUp("--etcd-set", "ETCD_KEY_FILE=/root/key.pem");
        plantLink("/root/key.pem");
        commands.assertRefused("renew", "root does not follow the link");
    }

    @Test
    void aProxyFollowsNoLinkAtItsSource() throws IOException {
        commands.setUp("--tls-client", CLIENT);
        plantLink(CLIENT);
        commands.assertRefused("renew", "root does not follow the link");
    }

    @ParameterizedTest
    @MethodSource("files")
    @ValueSource(strings = PkiFile.DIRECTORY + "/.lock")
    void aPipeBlocksNothing(String file) throws IOException {
        Files.deleteIfExists(node.machine.path(file));
        new ChildProcessRunner(Map.of())
                .require("mkfifo", node.machine.path(file).toString());
        commands.assertFails("renew", "is not a regular file");
    }

    @Test
    void nothingIsCreatedBehindALink() throws IOException {
        Path precious = plantLink(PkiFile.NODE.path());
        Files.delete(precious);
        commands.run("renew");
        assertFalse(Files.exists(precious));

        Files.delete(node.path(PkiFile.NODE));
        Files.delete(plantLink(PkiFile.DIRECTORY + "/.lock"));
        commands.assertFails("renew", ".lock is not a regular file");
        assertFalse(Files.exists(precious));
    }

    @Test
    void aHardLinkIsReplacedAndANewAuthorityIsPrivate() throws IOException {
        node.write("/precious", "");
        for (String file : List.of(AUTHORITY, PkiFile.CA.path())) {
            Files.delete(node.machine.path(file));
            Files.createLink(node.machine.path(file), node.machine.path("/precious"));
        }
        commands.run("renew");
        assertEquals("", node.read("/precious"));
        assertEquals(
                "rw-------",
                PosixFilePermissions.toString(Files.getPosixFilePermissions(node.machine.path(AUTHORITY))));
    }

    @Test
    void rootsOwnLinkToTheAuthorityIsFollowed() throws IOException {
        Files.createSymbolicLink(node.machine.path("/root/link"), node.machine.path(AUTHORITY));
        assertEquals("2\n", commands.run("check --authority /root/link"));
    }
}
