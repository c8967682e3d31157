package io.etcdaws.backup.restore;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.backup.rules.course.RestoreRecord;
import io.etcdaws.backup.rules.restore.Moment;
import io.etcdaws.backup.rules.restore.RestoreCall;
import io.etcdaws.model.RevisionLimit;
import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.platform.datadir.EtcdData;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Opens the notes of restores that a release had begun, so that this version can finish or cancel them. */
class ReleasedRestoreTest {
    private static final ClusterId RESTORED = new ClusterId(0xc2);

    @TempDir
    Path directory = Path.of("unset");

    @ParameterizedTest
    @CsvSource({"75dae59c, going-back", "75dae59c, replacing", "590dd1c4, going-back", "590dd1c4, replacing"})
    void eachNoteBecomesAPartOfTheRecord(String release, String restore) throws Exception {
        Path notes = notesOf(release, restore);

        RestoreRecord record = open(notes);

        assertEquals(
                Files.readString(notes.resolve("request")),
                record.request().orElseThrow().exact());
        assertEquals(
                Files.readString(notes.resolve("typed")),
                record.request().orElseThrow().typed());
        assertTrue(record.goesBack());
        assertEquals(
                Files.readString(notes.resolve("lost-at")),
                record.ownLimit().map(RevisionLimit::toString).orElse(""));
        assertEquals(Files.readString(notes.resolve("kept")), record.kept().orElseThrow());
        assertEquals(
                Files.readString(notes.resolve("boot")),
                ((RestoreRecord.Placing) record.stage()).boot().orElseThrow().toString());

        data().store(record);

        assertEquals(Optional.of(record), new RecordFile(directory.resolve("restoring")).read());
        assertEquals(
                Set.of("data", "record"),
                Set.of(directory.resolve("restoring").toFile().list()));
    }

    @Test
    void recognizesTheSameRequest() throws Exception {
        RestoreCall call = RestoreCall.of("latest").at(Moment.at(Instant.parse("2026-12-31T10:07:29Z")));

        assertTrue(open(notesOf("75dae59c", "going-back")).wentBackFor(call));
    }

    @Test
    void putsBackTheDataThatWasSetAsideAndLeavesItsNote() throws Exception {
        Path origin = Files.writeString(directory.resolve("etcd-aws-instance"), "i-00000002\n");

        data().putBack(open(notesOf("75dae59c", "going-back")));

        assertTrue(Files.exists(directory.resolve("member/snap")));
        assertEquals("i-00000002\n", Files.readString(origin));
    }

    private static Path notesOf(String release, String restore) {
        return Path.of("src/test/resources/released", release, "stored", restore, "restoring");
    }

    /** With the directories that git does not keep. */
    private RestoreRecord open(Path notes) throws Exception {
        Path prepared = Files.createDirectories(directory.resolve("restoring/data"));
        for (String name : notes.toFile().list()) {
            Files.copy(notes.resolve(name), prepared.resolveSibling(name));
        }
        Files.createDirectories(
                directory.resolve(Files.readString(notes.resolve("kept"))).resolve("snap"));
        return new OldNotes(directory.resolve("restoring"))
                .read(Optional.empty(), Optional.of(RESTORED))
                .orElseThrow();
    }

    private RestoredData data() {
        return new RestoredData(directory, new EtcdData(directory, EtcdData.Origin.SETTING, Optional.empty()));
    }
}
