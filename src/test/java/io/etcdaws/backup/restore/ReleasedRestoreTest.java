package io.etcdaws.backup.restore;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.backup.restore.rules.MachineBoot;
import io.etcdaws.backup.restore.rules.PointInTime;
import io.etcdaws.backup.restore.rules.RequestedData;
import io.etcdaws.backup.restore.rules.RestoreRequest;
import io.etcdaws.backup.restore.rules.stages.RestoreRecord;
import io.etcdaws.backup.restore.rules.stages.RestoreRequestIdentity;
import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.model.tag.ReplaceableRevisionLimit;
import io.etcdaws.platform.datadir.EtcdData;
import io.etcdaws.released.CapturedFiles;
import io.etcdaws.released.EachRelease;
import io.etcdaws.released.Release;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Opens the notes and records of restores that a release had begun, so that this version can finish or cancel them. */
class ReleasedRestoreTest {
    private static final ClusterId RESTORED = new ClusterId(0xc2);

    @TempDir
    Path directory = Path.of("unset");

    @ParameterizedTest
    @CsvSource({"75dae59c, going-back", "75dae59c, replacing", "590dd1c4, going-back", "590dd1c4, replacing"})
    void eachNoteBecomesAPartOfTheRecord(Release release, String restore) throws Exception {
        Path notes = notesOf(release, restore);

        RestoreRecord record = open(notes);

        assertEquals(
                Files.readString(notes.resolve("request")),
                record.request().orElseThrow().exact().toString());
        assertEquals(
                Files.readString(notes.resolve("typed")),
                record.request().orElseThrow().typed());
        assertTrue(record.goesBack());
        assertEquals(
                Files.readString(notes.resolve("lost-at")),
                record.ownLimit().map(ReplaceableRevisionLimit::toString).orElse(""));
        assertEquals(Files.readString(notes.resolve("kept")), record.kept().orElseThrow());
        assertEquals(
                Files.readString(notes.resolve("boot")),
                ((RestoreRecord.Placing) record.stage()).boot().orElseThrow().toString());

        data().store(record);

        assertEquals(Optional.of(record), new RestoreRecordFile(directory.resolve("restoring")).read());
        assertEquals(
                Set.of("data", "record"),
                Set.of(directory.resolve("restoring").toFile().list()));
    }

    @ParameterizedTest
    @MethodSource("records")
    void readsEveryPartOfARecordAndWritesTheSameText(String restore, RestoreRecord expected) throws Exception {
        Path released = notesOf(Release.named("0.5.0"), restore);

        new RestoreRecordFile(directory).write(expected);

        assertEquals(Optional.of(expected), new RestoreRecordFile(released).read());
        assertEquals(Files.readString(released.resolve("record")), Files.readString(directory.resolve("record")));
    }

    @ParameterizedTest
    @EachRelease(since = "0.6.0", rows = "restore-record")
    void losesNoPartOfARecord(Release release, String restore, String cluster) throws Exception {
        Path released = notesOf(release, restore);
        RestoreRecord record = new RestoreRecordFile(released).read().orElseThrow();

        new RestoreRecordFile(directory).write(record);

        assertEquals(ClusterId.parseHex(cluster), record.cluster());
        assertEquals(Files.readString(released.resolve("record")), Files.readString(directory.resolve("record")));
    }

    static List<Arguments> records() {
        String moment = "latest --at 2027-01-02T02:03:37Z";
        var replacing = new RestoreRecord(
                ClusterId.parseHex("acb6cb47025edfe5"),
                Optional.of(1895624027L),
                Optional.of(new RestoreRequestIdentity(
                        RequestedData.parse("latest"), "latest", Optional.empty(), false, false)),
                true,
                Optional.empty(),
                Optional.empty(),
                Optional.of("member.old-20270102T020428Z"),
                new RestoreRecord.Claiming());
        var goingBack = new RestoreRecord(
                ClusterId.parseHex("9cb04a60683a02ec"),
                Optional.of(895985255L),
                Optional.of(new RestoreRequestIdentity(
                        RequestedData.parse(moment), moment, Optional.empty(), false, false)),
                true,
                Optional.of(new ReplaceableRevisionLimit(replacing.cluster(), 1798855457569004L)),
                Optional.empty(),
                Optional.of("member.old-20270102T020518Z"),
                new RestoreRecord.Placing(
                        Instant.parse("2027-01-02T02:05:19.134956500Z"),
                        Optional.of(new MachineBoot(
                                "fbc6d0d5-a364-4699-affb-630d4c2e949f", Instant.ofEpochMilli(1798854662145L)))));
        return List.of(
                Arguments.of("replacing", replacing),
                Arguments.of("going-back", goingBack),
                Arguments.of("cancelling", cancelling()));
    }

    /** Writes a sample for a new release, because a real record has this stage only for a moment. */
    static class CancellingCapture {
        @Test
        void writesTheRecord() throws Exception {
            new RestoreRecordFile(CapturedFiles.path("stored/cancelling/restoring")).write(cancelling());
            CapturedFiles.expect("restore-record", "cancelling", RESTORED);
        }
    }

    private static RestoreRecord cancelling() {
        return new RestoreRecord(
                RESTORED,
                Optional.of(1234L),
                Optional.of(new RestoreRequestIdentity(
                        RequestedData.parse("/srv/my backup.db"),
                        "my backup.db",
                        Optional.of(Instant.parse("2026-12-27T15:52:00Z")),
                        false,
                        false)),
                false,
                Optional.empty(),
                Optional.empty(),
                Optional.of("member.old-20261227T155200Z"),
                new RestoreRecord.Cancelling(Optional.of(ClusterId.parseHex("e352a8fdc4d1ca52"))));
    }

    @Test
    void recognizesTheSameRequest() throws Exception {
        RestoreRequest call = RestoreRequest.LATEST.at(PointInTime.at(Instant.parse("2026-12-31T10:07:29Z")));

        assertGoesBackFor(call, open(notesOf(Release.named("0.3.0"), "going-back")));
    }

    @ParameterizedTest
    @EachRelease(since = "0.5.0", rows = "going-back")
    void recognizesTheSameRequestInARecord(Release release, Instant at) throws Exception {
        RestoreRequest call = RestoreRequest.LATEST.at(PointInTime.at(at));

        assertGoesBackFor(
                call,
                new RestoreRecordFile(notesOf(release, "going-back")).read().orElseThrow());
    }

    private static void assertGoesBackFor(RestoreRequest request, RestoreRecord record) {
        assertTrue(record.goesBack());
        assertEquals(request.data(), record.request().orElseThrow().exact());
    }

    @Test
    void putsBackTheDataThatWasSetAsideAndLeavesItsNote() throws Exception {
        Path origin = Files.writeString(directory.resolve("etcd-aws-instance"), "i-00000002\n");

        data().putBack(open(notesOf(Release.named("0.3.0"), "going-back")));

        assertTrue(Files.exists(directory.resolve("member/snap")));
        assertEquals("i-00000002\n", Files.readString(origin));
    }

    private static Path notesOf(Release release, String restore) {
        return release.files().resolve("stored/" + restore + "/restoring");
    }

    /** With the directories that git does not keep. */
    private RestoreRecord open(Path notes) throws Exception {
        Path prepared = Files.createDirectories(directory.resolve("restoring/data"));
        for (String name : notes.toFile().list()) {
            Files.copy(notes.resolve(name), prepared.resolveSibling(name));
        }
        Files.createDirectories(
                directory.resolve(Files.readString(notes.resolve("kept"))).resolve("snap"));
        return new LegacyRestoreRecordReader(directory.resolve("restoring"))
                .read(Optional.empty(), Optional.of(RESTORED))
                .orElseThrow();
    }

    private DataDirectorySwap data() {
        return new DataDirectorySwap(directory, new EtcdData(directory, EtcdData.Origin.SETTING, Optional.empty()));
    }
}
