package io.etcdaws.membership.local;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.etcdaws.Samples;
import io.etcdaws.backup.restore.replay.ChangeReplayer;
import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.model.etcd.Member;
import io.etcdaws.model.etcd.StoppedRevision;
import io.etcdaws.platform.datadir.EtcdData;
import io.etcdaws.platform.etcd.MemberSnapshot;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.Optional;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The database is from a snapshot that a real etcd has streamed. */
class StoppedDatabaseReaderTest {

    private static final String ID = "1e8aba2dfc0e331f/2026-12-26T055006Z";
    private static final String RELEASED = "src/test/resources/released/fb450a68/stored/snapshots/etcd-1/" + ID;

    private final EtcdData data;
    private final byte[] streamed;
    private final JsonObject description;

    StoppedDatabaseReaderTest(@TempDir Path directory) throws IOException {
        data = new EtcdData(directory, EtcdData.Origin.SETTING, Optional.empty());
        description = JsonParser.parseString(Files.readString(Path.of(RELEASED + ".json")))
                .getAsJsonObject();
        try (InputStream packed = new GZIPInputStream(Files.newInputStream(Path.of(RELEASED + ".db.gz")))) {
            streamed = packed.readAllBytes();
        }
        Files.write(
                Files.createDirectories(directory.resolve("member/snap")).resolve("db"),
                Arrays.copyOf(streamed, streamed.length + 4096));
        Files.write(
                Files.createDirectories(directory.resolve("member/wal"))
                        .resolve("0000000000000000-0000000000000000.wal"),
                Samples.writeAheadLog(1));
    }

    @Test
    void givesTheBytesThatEtcdStreams() throws IOException {
        try (MemberSnapshot snapshot = new StoppedDatabaseReader(data).snapshot()) {
            assertArrayEquals(streamed, snapshot.data().readAllBytes());
            assertEquals(
                    description.getAsJsonArray("members").asList().stream()
                            .map(it -> it.getAsJsonObject().get("name").getAsString())
                            .sorted()
                            .toList(),
                    snapshot.members().stream().map(Member::name).sorted().toList());
        }
    }

    @Test
    void failsIfTheDatabaseChangesMeanwhile() throws IOException {
        try (MemberSnapshot snapshot = new StoppedDatabaseReader(data).snapshot()) {
            Files.write(data.files().database(), new byte[1], StandardOpenOption.APPEND);
            assertThrows(IOException.class, () -> snapshot.data().readAllBytes());
        }
    }

    @Test
    void dataThatWasSetAsideStillCountsForItsCluster() throws IOException {
        ClusterId own = data.inspect().directory().cluster().orElseThrow();
        Optional<Long> revision =
                Optional.of(ChangeReplayer.revisionOf(data.files().database()));
        assertEquals(revision, new StoppedDatabaseReader(data).revision(own).map(StoppedRevision::saved));

        data.setAside(Samples.T0);

        assertEquals(revision, new StoppedDatabaseReader(data).revision(own).map(StoppedRevision::saved));
        assertEquals(Optional.of(StoppedRevision.NONE), new StoppedDatabaseReader(data).revision(Samples.CLUSTER));
    }
}
