package io.etcdaws.membership.peersfile;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.OneThread;
import io.etcdaws.membership.peersfile.PeersFileWriter.CheckWritable;
import io.etcdaws.membership.peersfile.PeersFileWriter.Command;
import io.etcdaws.membership.peersfile.PeersFileWriter.Result;
import io.etcdaws.membership.peersfile.PeersFileWriter.Status;
import io.etcdaws.membership.peersfile.PeersFileWriter.Write;
import io.etcdaws.model.etcd.InitialCluster;
import io.etcdaws.model.etcd.InitialCluster.Entry;
import io.etcdaws.model.etcd.InitialCluster.State;
import io.etcdaws.platform.config.Defaults;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class PeersFileWriterTest {
    private static final String CONTENT =
            "ETCD_INITIAL_CLUSTER_STATE=new\nETCD_NAME=me\nETCD_INITIAL_CLUSTER=\"me=http://10.0.0.1:2380\"\n";

    @TempDir
    Path directory;

    private final TestProbe<Result> results = OneThread.KIT.createTestProbe();
    private Path path;
    private FilesystemPeersFile file;

    @BeforeEach
    void chooseAPath() {
        path = directory.resolve("etcd-peers");
        file = FilesystemPeersFile.at(path);
    }

    @Test
    void writesAFileThatAllCanReadAndLeavesNothingBeside() throws IOException {
        assertEquals(Optional.empty(), file.content());

        assertEquals(new Result(Status.WRITTEN, "wrote " + path), write("me"));

        assertEquals(Optional.of(CONTENT), file.content());
        assertEquals(CONTENT, Files.readString(path));
        assertEquals("rw-r--r--", PosixFilePermissions.toString(Files.getPosixFilePermissions(path)));
        assertEquals(List.of("etcd-peers"), names());
    }

    @Test
    void anEmptyFileIsAsGoodAsNone() throws IOException {
        Files.createFile(path);
        assertEquals(Optional.empty(), file.content());
        write("me");
        assertEquals(Optional.of(CONTENT), file.content());
    }

    @Test
    void leavesAFileOfTheSameContentUntouched() throws IOException {
        write("me");
        FileTime longAgo = FileTime.from(Instant.EPOCH);
        Files.setLastModifiedTime(path, longAgo);
        Object inode = Files.getAttribute(path, "unix:ino");

        assertEquals(new Result(Status.UNCHANGED, path + " is up to date"), write("me"));

        assertEquals(longAgo, Files.getLastModifiedTime(path));
        assertEquals(inode, Files.getAttribute(path, "unix:ino"));
    }

    @Test
    void replacesTheFileWhileItIsBeingRead() throws IOException {
        Files.writeString(path, "ETCD_NAME=i-00000000\n");
        Object inode = Files.getAttribute(path, "unix:ino");

        try (Stream<String> old = Files.lines(path)) {
            assertEquals(new Result(Status.WRITTEN, "wrote " + path), write("me"));
            assertEquals(List.of("ETCD_NAME=i-00000000"), old.toList());
        }

        assertNotEquals(inode, Files.getAttribute(path, "unix:ino"));
        assertEquals(CONTENT, Files.readString(path));
    }

    @Test
    void followsALinkAndKeepsIt() throws IOException {
        Path elsewhere = Files.createDirectory(directory.resolve("elsewhere"));
        Files.createSymbolicLink(path, Path.of("elsewhere/peers"));

        assertEquals(new Result(Status.WRITTEN, "wrote " + path), write("me"));
        assertEquals(new Result(Status.UNCHANGED, path + " is up to date"), write("me"));

        assertTrue(Files.isSymbolicLink(path));
        assertEquals(CONTENT, Files.readString(elsewhere.resolve("peers")));
    }

    @Test
    void createsTheDirectoryButNotItsParent() throws IOException {
        Path sysconfig = directory.resolve("sysconfig");

        path = sysconfig.resolve("etcd-peers");
        assertEquals(Status.WRITTEN, write("me").status());
        assertEquals("rwxr-xr-x", PosixFilePermissions.toString(Files.getPosixFilePermissions(sysconfig)));

        Path parent = directory.resolve("no");
        path = parent.resolve("such/etcd-peers");
        assertUnwritable("the directory " + parent + " does not exist");
        assertFalse(Files.exists(parent));
    }

    @Test
    void removesOnlyWhatACrashHasLeft() throws IOException {
        Path left = Files.writeString(directory.resolve(".etcd-peers.etcd-aws-0123456789abcdef.tmp"), "ETCD_NA");
        Files.setLastModifiedTime(left, FileTime.from(Instant.now().minus(Duration.ofHours(2))));
        Path beingWritten = Files.createFile(directory.resolve(".etcd-peers.etcd-aws-fedcba9876543210.tmp"));
        Path foreign = Files.createFile(directory.resolve(".etcd-peers.swp"));

        write("me");

        assertFalse(Files.exists(left));
        assertTrue(Files.exists(beingWritten));
        assertTrue(Files.exists(foreign));
    }

    @Test
    void findsThatItCanBeWrittenAndLeavesItAsItIs() throws IOException {
        assertEquals(Status.UNCHANGED, check().status());
        assertEquals(List.of(), names());

        Files.writeString(path, "ETCD_NAME=i-00000000\n");
        Object inode = Files.getAttribute(path, "unix:ino");
        assertEquals(Status.UNCHANGED, check().status());
        assertEquals(inode, Files.getAttribute(path, "unix:ino"));
        assertEquals("ETCD_NAME=i-00000000\n", Files.readString(path));
        assertEquals(List.of("etcd-peers"), names());
    }

    /** Not even root can create files in /proc. */
    @ParameterizedTest
    @CsvSource({
        "directory, is a directory",
        "/dev/null, not a regular file",
        "loop, circular",
        "file/etcd-peers, part of the path is a file",
        "/proc/etcd-peers, . Check that"
    })
    void explainsWhyAPathCannotBeWritten(String name, String words) throws IOException {
        Files.createDirectory(directory.resolve("directory"));
        Files.createSymbolicLink(directory.resolve("loop"), Path.of("loop"));
        Files.createFile(directory.resolve("file"));
        path = directory.resolve(name);

        assertUnwritable(words);
    }

    @Test
    void writesNothingRatherThanABrokenFile() throws IOException {
        assertFailed("ETCD_NAME would be", write("quo\"te"));
        assertEquals(List.of(), names());
    }

    private Result write(String name) {
        List<Entry> entries = List.of(new Entry(name, "http://10.0.0.1:2380"));
        return ask(new Write(new InitialCluster(State.NEW, name, entries, "", false), results.ref()));
    }

    private Result check() {
        return ask(new CheckWritable(results.ref()));
    }

    private Result ask(Command command) {
        var settings = Defaults.PEERS_FILE.with("path", path).build();
        OneThread.KIT
                .spawn(PeersFileWriter.create(FilesystemPeersFile.at(path), settings))
                .tell(command);
        return results.receiveMessage();
    }

    /** Asserts that a write fails, and that a check predicts it. */
    private void assertUnwritable(String words) {
        Result written = write("me");
        assertFailed(words, written);
        assertEquals(withoutTemporaryName(written), withoutTemporaryName(check()));
    }

    private void assertFailed(String words, Result result) {
        assertEquals(Status.FAILED, result.status());
        assertTrue(result.message().startsWith("cannot write the peers file " + path + ": "), result.message());
        assertTrue(result.message().contains(words), result.message());
    }

    private static String withoutTemporaryName(Result result) {
        return result.toString().replaceAll("-[0-9]+\\.tmp", "");
    }

    private List<String> names() throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.map(found -> String.valueOf(found.getFileName()))
                    .sorted()
                    .toList();
        }
    }
}
