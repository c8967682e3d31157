package io.etcdaws.node.reports;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.platform.ExitCode;
import io.etcdaws.startup.wiring.CommandLines;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class EndpointsCommandTest {
    private final CommandLines commandLines = new CommandLines();

    @TempDir
    Path directory;

    private Path peers() {
        return directory.resolve("etcd-peers");
    }

    @BeforeEach
    void writePeersFile() throws IOException {
        Files.writeString(peers(), "\uFEFFETCD_INITIAL_CLUSTER=\"i-1=https://10.0.0.1:2380\"\r\n");
    }

    private ExitCode endpoints(String options) {
        return commandLines.run("endpoints --file " + peers() + " " + options);
    }

    private String failure(String options) {
        assertEquals(1, endpoints(options + " --output json").code());
        return commandLines.json().getAsJsonObject().get("error").getAsString();
    }

    @Test
    void theLastSchemeAndPortCount() {
        assertEquals(ExitCode.DONE, endpoints("--scheme http --port 1 --port 4001"));
        assertEquals("http://10.0.0.1:4001\n", commandLines.results());
    }

    @ParameterizedTest
    @ValueSource(strings = {"--format json", "--scheme ftp", "--port '1;id'", "--port", "nonsense"})
    void aWrongOptionIsRefused(String options) {
        assertEquals(2, endpoints(options).code());
        assertEquals("", commandLines.results());
    }

    @Test
    void aFileIsOnlyReplacedIfItWouldChange() throws IOException {
        Path target = directory.resolve("endpoints");
        endpoints("--dry-run --write " + target);
        assertEquals(
                "would write to " + target + ":\nhttps://10.0.0.1:2379\nnothing was changed\n", commandLines.results());
        assertFalse(Files.exists(target));
        endpoints("--write " + target);
        assertEquals("", commandLines.results());
        Object inode = Files.getAttribute(target, "unix:ino");
        endpoints("--write " + target);
        assertEquals(inode, Files.getAttribute(target, "unix:ino"));
        endpoints("--port 4001 --write " + target);
        assertEquals("https://10.0.0.1:4001\n", Files.readString(target));
        assertEquals("rw-r--r--", PosixFilePermissions.toString(Files.getPosixFilePermissions(target)));
        try (Stream<Path> files = Files.list(directory)) {
            assertEquals(Set.of(target, peers()), files.collect(Collectors.toSet()));
        }
    }

    @Test
    void aLinkAtThePlaceOfTheFileIsReplacedAndNotFollowed() throws IOException {
        Path precious = Files.writeString(directory.resolve("precious"), "kept");
        Path target = Files.createSymbolicLink(directory.resolve("endpoints"), precious);
        assertEquals(ExitCode.DONE, endpoints("--write " + target));
        assertEquals("kept", Files.readString(precious));
        assertFalse(Files.isSymbolicLink(target));
    }

    @Test
    @Tag("root")
    void rootFollowsALinkToADirectoryOnlyIfNoOtherUserCouldHavePutIt() throws IOException {
        Path precious = Files.createDirectory(directory.resolve("precious"));
        Path state = Files.createDirectory(directory.resolve("state"));
        Files.createSymbolicLink(state.resolve("link"), Path.of("../precious"));
        Path ofRoot = Files.createSymbolicLink(directory.resolve("of-root"), Path.of("state/link"));
        assertEquals(ExitCode.DONE, endpoints("--write " + ofRoot + "/a"));
        Files.setAttribute(state, "unix:uid", 65534);
        assertTrue(failure("--write " + ofRoot + "/b").contains("root does not follow the link " + state + "/link"));
        assertEquals(ExitCode.DONE, endpoints("--write " + state + "/c"));
        assertArrayEquals(new String[] {"a"}, precious.toFile().list());
    }

    @Test
    void aHostilePeersFileGivesAShellNothingToEvaluate() throws IOException {
        Files.writeString(peers(), "ETCD_INITIAL_CLUSTER=i-1=http://10.0.0.1:2380,i-2=http://$(id):2380");
        assertEquals(1, endpoints("--format etcdctl").code());
        assertEquals("", commandLines.results());
        assertEquals("'$(id)' is not a host name or address. Check " + peers(), failure(""));
    }

    @Test
    void anEntryThatIsSkippedIsNamed() throws IOException {
        Files.writeString(peers(), "ETCD_INITIAL_CLUSTER=i-1=http://10.0.0.1:2380,i-2=http://10.0.0.2");
        assertEquals(ExitCode.DONE, endpoints(""));
        assertTrue(commandLines.errors().contains("skipping 'i-2=http://10.0.0.2'"), commandLines.errors());
    }

    @Test
    void eachFailureNamesItsFile() throws IOException {
        assertTrue(failure("--write " + directory + "/a/b")
                .startsWith("cannot write " + directory + "/a/b: no such file"));
        Files.writeString(peers(), "ETCD_NAME=i-1\n");
        assertTrue(failure("").startsWith("no members in " + peers()));
        try (RandomAccessFile file = new RandomAccessFile(peers().toFile(), "rw")) {
            file.setLength(200_000_000);
        }
        assertTrue(failure("").contains(peers() + ": larger than the limit of 1 MiB"));
        Files.delete(peers());
        assertTrue(failure("").startsWith("found no peers file at " + peers()));
    }
}
