package io.etcdaws.membership.peersfile;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.etcdaws.model.etcd.MemberId;
import io.etcdaws.model.read.ReadResult;
import io.etcdaws.platform.files.SymlinkGuard;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Root uses the peers file of a packaged node, whose directory belongs to etcd's user. */
@Tag("root")
class PlantedLinksTest {
    private static final String SECRET = "1 2 3\n"; // It would pass as witnesses, and as a last start.

    private Path peers;
    private Path state;
    private Path precious;

    @BeforeEach
    void createNode(@TempDir Path directory) throws IOException {
        state = Files.setAttribute(Files.createDirectory(directory.resolve("state")), "unix:uid", 65534);
        peers = Files.createSymbolicLink(directory.resolve("peers"), state.resolve("peers"));
        precious = Files.writeString(
                Files.createDirectory(directory.resolve("root")).resolve("precious"), SECRET);
        Files.setLastModifiedTime(precious, FileTime.fromMillis(1000));
    }

    private void assertUntouched() throws IOException {
        assertEquals(SECRET, Files.readString(precious));
        assertEquals(FileTime.fromMillis(1000), Files.getLastModifiedTime(precious));
        assertArrayEquals(
                new String[] {"precious"}, precious.resolveSibling("").toFile().list());
    }

    private static void lock(Path peersFile) {
        EtcdStartLock lock = new EtcdStartLock(peersFile);
        try {
            lock.tryTake();
        } catch (IOException _) {
            // The callers check what it has touched.
        }
        lock.allowStart(Instant.now());
        lock.release();
    }

    @Test
    void aLinkInPlaceOfThePeersFileOrItsDirectoryIsNeitherReadNorWritten() throws IOException {
        Files.createSymbolicLink(state.resolve("peers"), precious);
        Files.createSymbolicLink(state.resolve("directory"), precious.resolveSibling(""));

        for (Path path : List.of(peers, state.resolve("directory/precious"))) {
            PeersFile file = FilesystemPeersFile.at(path);
            assertEquals(Optional.empty(), file.content());
            assertThrows(SymlinkGuard.Untrusted.class, file::checkWritable);
            assertThrows(SymlinkGuard.Untrusted.class, () -> file.write("A=b\n"));
            lock(path);
        }
        assertUntouched();
    }

    @Test
    void linksBesideThePeersFileAreNotFollowed() throws IOException {
        for (String ending : List.of("lock", "start", "witnesses", "rebuilds")) {
            Files.createSymbolicLink(state.resolve("peers." + ending), precious);
        }

        assertInstanceOf(ReadResult.Unreadable.class, LastEtcdStartFile.read(peers));
        assertInstanceOf(ReadResult.Unreadable.class, new LastAgreementFile(peers).read());
        lock(peers);
        new LastEtcdStartFile("a", 1, 1, Optional.empty()).write(peers);
        new RebuildHistory(peers).add(MemberId.parseHex("a"), Instant.now());
        FilesystemPeersFile.at(peers).write("A=b\n");

        assertEquals("A=b\n", Files.readString(state.resolve("peers")));
        assertUntouched();
    }
}
