package io.etcdaws.peersfile;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.membership.ClusterId;
import io.etcdaws.membership.DataDirectory;
import io.etcdaws.membership.DataDirectory.Identity;
import io.etcdaws.membership.InstanceId;
import io.etcdaws.membership.MemberId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class EtcdDataTest {
    /** The start of a write-ahead log of etcd 3.4.23 and 3.6.7. */
    private static final String LOG =
            "040000000000008408041000000000001e0000000000008208011085d4c083051a14088dd1b79cf1d8e2d96910"
                    + "d9e1bef099bebae33100000e00000000000082080510e3b69ffc051a0408001000";

    @TempDir
    Path directory;

    @Test
    void holdsDataWhenThereIsAMemberInIt() throws IOException {
        Files.createDirectory(directory.resolve("member"));

        assertEquals(DataDirectory.Content.WITHOUT_LOG, found(directory, true).content());
        assertEquals(DataDirectory.Content.WITHOUT_LOG, found(directory, false).content());
    }

    @Test
    void isEmptyWhenEtcdEndedBeforeItWasAMember() throws IOException {
        Path database =
                Files.createDirectories(directory.resolve("member/snap")).resolve("db");
        Files.createDirectory(directory.resolve("member/wal.tmp"));
        Files.writeString(database, "\0\0meta\0cluste\0");

        assertEquals(DataDirectory.EMPTY, found(directory, true));
        assertEquals(DataDirectory.UNKNOWN, found(directory, false));

        Files.writeString(database, "\0\0meta\0ccluster\0members");
        assertEquals(DataDirectory.Content.WITHOUT_LOG, found(directory, true).content());
    }

    @Test
    void readsWhoseDataItIsFromTheLogAndTheNote() throws IOException {
        Path log = Files.createDirectories(directory.resolve("member/wal"))
                .resolve("0000000000000000-0000000000000000.wal");
        Files.write(log, HexFormat.of().parseHex(LOG));
        Identity identity = new Identity(MemberId.parseHex("69b38ac7138de88d"), ClusterId.parseHex("31c6e9f19e0fb0d9"));

        assertEquals(Optional.of(identity), found(directory, true).identity());
        assertEquals(Optional.empty(), found(directory, true).writtenOn());

        InstanceId instance = new InstanceId("i-0000000a");
        new EtcdData(directory, true, Optional.empty()).claim(instance);
        assertEquals(Optional.of(instance), found(directory, true).writtenOn());

        // The note does not apply after another member's data replaces this data.
        byte[] other = HexFormat.of().parseHex(LOG);
        other[51] ^= 1;
        Files.write(log, other);
        assertTrue(found(directory, true).identity().isPresent());
        assertEquals(Optional.empty(), found(directory, true).writtenOn());
    }

    @Test
    void aDamagedLogDoesNotSayWhoseItIs() throws IOException {
        Path log = Files.createDirectories(directory.resolve("member/wal"))
                .resolve("0000000000000000-0000000000000000.wal");
        byte[] whole = HexFormat.of().parseHex(LOG);
        for (int length = 0; length < 48; length++) {
            Files.write(log, Arrays.copyOf(whole, length));
            assertEquals(Optional.empty(), found(directory, true).identity(), length + " bytes");
        }
    }

    @Test
    void findsKeysOfTheV2ApiInTheLatestState() throws IOException {
        Path states = Files.createDirectories(directory.resolve("member/snap"));
        EtcdData data = new EtcdData(directory, true, Optional.empty());
        assertFalse(data.hasV2Keys());

        Files.writeString(states.resolve("0000000000000002-0000000000000005.snap"), "{\"Path\":\"/1/app\"}");
        assertTrue(data.hasV2Keys());

        Files.writeString(states.resolve("0000000000000002-000000000000000a.snap"), "{\"Path\":\"/1\"}");
        assertFalse(data.hasV2Keys());
    }

    @Test
    void setsTheMemberAsideAndKeepsIt() throws IOException {
        Files.createDirectories(directory.resolve("member/wal"));

        Path kept = new EtcdData(directory, true, Optional.empty()).setAside(Instant.parse("2026-01-02T03:04:05Z"));

        assertTrue(Files.isDirectory(kept.resolve("wal")), kept.toString());
        assertEquals(directory, kept.getParent());
        assertEquals(DataDirectory.EMPTY, found(directory, true));
    }

    @Test
    void holdsDataWhenTheMemberIsALinkToADiskThatIsNotMounted() throws IOException {
        Files.createSymbolicLink(directory.resolve("member"), directory.resolve("not-mounted"));

        assertEquals(DataDirectory.Content.WITHOUT_LOG, found(directory, true).content());
    }

    @Test
    void isEmptyOnlyIfTheOperatorNamedIt() {
        Path missing = directory.resolve("missing");

        assertEquals(DataDirectory.EMPTY, found(directory, true));
        assertEquals(DataDirectory.EMPTY, found(missing, true));
        assertEquals(DataDirectory.UNKNOWN, found(directory, false));
        assertEquals(DataDirectory.UNKNOWN, found(missing, false));
    }

    @Test
    void isEmptyOnAFreshDisk() throws IOException {
        Files.createDirectory(directory.resolve("lost+found"));

        assertEquals(DataDirectory.EMPTY, found(directory, true));
    }

    @Test
    void isUnknownIfADirectoryInItIsTheDataDirectory() throws IOException {
        Files.createDirectories(directory.resolve("default/member/wal"));

        assertUnknownWithWarning(directory, directory.resolve("default").toString());
    }

    @Test
    void isUnknownIfItIsALinkToADiskThatIsNotMounted() throws IOException {
        Path link = Files.createSymbolicLink(directory.resolve("etcd"), directory.resolve("not-mounted"));

        assertUnknownWithWarning(link, "mounted");
    }

    @Test
    void isUnknownIfItIsAFile() throws IOException {
        assertUnknownWithWarning(Files.createFile(directory.resolve("file")), "is not a directory");
    }

    @Test
    void isUnknownIfItMayNotBeRead() throws IOException, InterruptedException {
        Path closed = Files.createDirectory(directory.resolve("closed"));
        Files.setPosixFilePermissions(closed, PosixFilePermissions.fromString("---------"));

        DataDirectory found = found(closed, true);

        // Root may read everything.
        assertEquals(Files.isReadable(closed) ? DataDirectory.EMPTY : DataDirectory.UNKNOWN, found);
    }

    private static DataDirectory found(Path path, boolean configured) {
        return new EtcdData(path, configured, Optional.empty()).inspect().directory();
    }

    private static void assertUnknownWithWarning(Path path, String words) {
        EtcdData.Inspection inspection = new EtcdData(path, true, Optional.empty()).inspect();
        assertEquals(DataDirectory.UNKNOWN, inspection.directory());
        assertTrue(inspection.warning().orElseThrow().contains(words), inspection.toString());
    }
}
