package io.etcdaws.platform.datadir;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.Samples;
import io.etcdaws.model.DataDirectory;
import io.etcdaws.model.DataDirectory.Identity;
import io.etcdaws.model.DataOwnerNote;
import io.etcdaws.model.aws.InstanceId;
import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.model.etcd.MemberId;
import io.etcdaws.platform.datadir.EtcdData.Origin;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.Arrays;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class EtcdDataTest {
    @TempDir
    Path directory;

    @ParameterizedTest
    @CsvSource({"plain, true", "plain, false", "linked, true"})
    void holdsDataWhenThereIsAMemberInItOrALinkToADiskThatIsNotMounted(String name, boolean configured)
            throws IOException {
        Files.createDirectories(directory.resolve("plain/member"));
        Path linked = Files.createDirectory(directory.resolve("linked"));
        Files.createSymbolicLink(linked.resolve("member"), directory.resolve("not-mounted"));
        DataDirectory found = found(directory.resolve(name), configured);
        assertEquals(DataDirectory.Content.WITHOUT_LOG, found.content());
    }

    @ParameterizedTest
    @ValueSource(strings = {"empty", "missing", "fresh-disk"})
    void isEmptyOnlyIfTheOperatorNamedIt(String name) throws IOException {
        Files.createDirectory(directory.resolve("empty"));
        Files.createDirectories(directory.resolve("fresh-disk/lost+found"));
        assertEquals(DataDirectory.EMPTY, found(directory.resolve(name), true));
        assertEquals(DataDirectory.UNKNOWN, found(directory.resolve(name), false));
    }

    @Test
    void namesTheLimitOfAHugeNote() throws IOException {
        writeLog(Samples.writeAheadLog(0));
        Files.write(directory.resolve(DataOwnerNote.FILE), new byte[100_000]);
        String found = found(directory, true).toString();
        assertTrue(found.contains("larger than the limit of 64 KiB"), found);
    }

    @Test
    void findsAKeyOfV2AnywhereInALargeState() throws IOException {
        Path state = Files.createDirectories(directory.resolve("member/snap")).resolve("1.snap");
        EtcdData data = new EtcdData(directory, Origin.SETTING, Optional.empty());
        Files.writeString(state, "x".repeat(65_530) + "\"Path\":\"/1/a\"" + "x".repeat(100_000));
        assertTrue(data.hasV2Keys());
        Files.writeString(state, "x".repeat(65_530) + "\"Path\":\"/0/a\"");
        assertFalse(data.hasV2Keys());
    }

    @Test
    void theDirectoryOfEtcdsOwnVariableIsUnknownUntilItExistsHere() throws IOException {
        EtcdData data = new EtcdData(directory.resolve("data"), Origin.ETCD_VARIABLE, Optional.empty());
        assertEquals(DataDirectory.UNKNOWN, data.inspect().directory());
        assertTrue(data.inspect().warning().orElseThrow().contains("set ETCD_AWS_ETCD_DATA_DIR"));

        Files.createDirectory(directory.resolve("data"));
        assertEquals(new EtcdData.Inspection(DataDirectory.EMPTY, Optional.empty()), data.inspect());
    }

    @Test
    void aLogDirectoryThatIsNotVisibleNeverMakesDataEmpty() throws IOException {
        Optional<Path> unseen = Optional.of(directory.resolve("unseen"));
        assertEquals(
                DataDirectory.UNKNOWN,
                new EtcdData(directory, Origin.DEFAULT, unseen).inspect().directory());

        Files.writeString(
                Files.createDirectories(directory.resolve("member/snap")).resolve("db"), "ccluster\0members");
        assertEquals(
                DataDirectory.Content.WITHOUT_LOG,
                new EtcdData(directory, Origin.SETTING, unseen)
                        .inspect()
                        .directory()
                        .content());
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
        writeLog(Samples.writeAheadLog(0));
        Identity identity = new Identity(MemberId.parseHex("69b38ac7138de88d"), ClusterId.parseHex("31c6e9f19e0fb0d9"));

        assertEquals(Optional.of(identity), found(directory, true).identity());
        assertEquals(Optional.empty(), found(directory, true).writtenOn());

        InstanceId instance = new InstanceId("i-0000000a");
        new EtcdData(directory, Origin.SETTING, Optional.empty()).claim(instance);
        assertEquals(Optional.of(instance), found(directory, true).writtenOn());

        // The note does not apply after another member's data replaces this data.
        writeLog(Samples.writeAheadLog(1));
        assertTrue(found(directory, true).identity().isPresent());
        assertEquals(Optional.empty(), found(directory, true).writtenOn());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "i-0000000b 69b38ac7138de88d 31c6e9f19e0fb0d9 v2\n",
                "i-0000000b 69b38ac7138de88d 31c6e9f19e0fb0d9\nvolume=vol-1\n",
                "i-0000000b 69b38ac7138de88d\n",
                "i-0000000b 69b38ac7138de88d 31c6e9f1",
                "v2 i-0000000b\n",
                "i-00",
                "\u00ff\u00fe"
            })
    void neitherIgnoresNorOverwritesANoteThatItCannotRead(String text) throws IOException {
        writeLog(Samples.writeAheadLog(0));
        Path note = Files.writeString(directory.resolve("etcd-aws-instance"), text, ISO_8859_1);

        new EtcdData(directory, Origin.SETTING, Optional.empty()).claim(new InstanceId("i-0000000a"));

        assertTrue(
                found(directory, true).ownerNote().whyUnreadable().orElseThrow().startsWith("contains"));
        assertEquals(text, Files.readString(note, ISO_8859_1));
    }

    @Test
    void aNoteThatCannotBeOpenedIsNotAbsent() throws IOException {
        writeLog(Samples.writeAheadLog(0));
        Files.createDirectory(directory.resolve("etcd-aws-instance"));

        assertTrue(
                found(directory, true).ownerNote().whyUnreadable().orElseThrow().startsWith("cannot be read"));
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 45})
    void replacesANoteThatAPowerFailureHasLeftWithoutContent(int zeroBytes) throws IOException {
        writeLog(Samples.writeAheadLog(0));
        Path note = Files.write(directory.resolve("etcd-aws-instance"), new byte[zeroBytes]);
        assertEquals(Optional.empty(), found(directory, true).ownerNote().whyUnreadable());

        new EtcdData(directory, Origin.SETTING, Optional.empty()).claim(new InstanceId("i-0000000a"));

        assertEquals("i-0000000a 69b38ac7138de88d 31c6e9f19e0fb0d9\n", Files.readString(note));
    }

    @Test
    void aDamagedLogDoesNotSayWhoseItIs() throws IOException {

        for (int length = 0; length < 48; length++) {
            writeLog(Arrays.copyOf(Samples.writeAheadLog(0), length));
            assertEquals(Optional.empty(), found(directory, true).identity(), length + " bytes");
        }
    }

    @Test
    void findsKeysOfTheV2ApiInTheLatestState() throws IOException {
        Path states = Files.createDirectories(directory.resolve("member/snap"));
        EtcdData data = new EtcdData(directory, Origin.SETTING, Optional.empty());
        assertFalse(data.hasV2Keys());

        Files.writeString(states.resolve("0000000000000002-0000000000000005.snap"), "{\"Path\":\"/1/app\"}");
        assertTrue(data.hasV2Keys());

        Files.createFile(states.resolve("0000000000000002-0000000000000007.snap"));
        assertTrue(data.hasV2Keys());

        Files.writeString(states.resolve("0000000000000002-000000000000000a.snap"), "{\"Path\":\"/1\"}");
        assertFalse(data.hasV2Keys());

        Files.createFile(
                Files.createDirectory(states.resolve("unreadable.snap")).resolve("file"));
        assertThrows(IOException.class, data::hasV2Keys);
    }

    @Test
    void setsTheMemberAsideAndKeepsIt() throws IOException {
        Files.createDirectories(directory.resolve("member/wal"));

        Path kept = new EtcdData(directory, Origin.SETTING, Optional.empty())
                .setAside(Instant.parse("2026-01-02T03:04:05Z"));

        assertTrue(Files.isDirectory(kept.resolve("wal")), kept.toString());
        assertEquals(directory, kept.getParent());
        assertEquals(DataDirectory.EMPTY, found(directory, true));
    }

    @ParameterizedTest
    @CsvSource({"parent, /parent/default may", "link, Is its disk mounted", "file, is not a directory"})
    void isUnknownWithAWarningIfItIsNotTheDataDirectory(String name, String words) throws IOException {
        Files.createDirectories(directory.resolve("parent/default/member/wal"));
        Files.createSymbolicLink(directory.resolve("link"), directory.resolve("not-mounted"));
        Files.createFile(directory.resolve("file"));

        EtcdData.Inspection inspection =
                new EtcdData(directory.resolve(name), Origin.SETTING, Optional.empty()).inspect();
        assertEquals(DataDirectory.UNKNOWN, inspection.directory());
        assertTrue(inspection.warning().orElseThrow().contains(words), inspection.toString());
    }

    @Test
    void isUnknownIfItMayNotBeRead() throws IOException {
        Path closed = Files.createDirectory(directory.resolve("closed"));
        Files.setPosixFilePermissions(closed, PosixFilePermissions.fromString("---------"));

        DataDirectory found = found(closed, true);

        // Root may read everything.
        assertEquals(Files.isReadable(closed) ? DataDirectory.EMPTY : DataDirectory.UNKNOWN, found);
    }

    private void writeLog(byte[] content) throws IOException {
        Path logs = Files.createDirectories(directory.resolve("member/wal"));
        Files.write(logs.resolve("0000000000000000-0000000000000000.wal"), content);
    }

    private static DataDirectory found(Path path, boolean configured) {
        return new EtcdData(path, configured ? Origin.SETTING : Origin.DEFAULT, Optional.empty())
                .inspect()
                .directory();
    }
}
