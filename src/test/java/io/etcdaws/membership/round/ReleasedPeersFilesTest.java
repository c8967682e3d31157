package io.etcdaws.membership.round;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.membership.peersfile.ActivityLock;
import io.etcdaws.membership.peersfile.ComparedVotersFile;
import io.etcdaws.membership.peersfile.CustomNamePlacementFile;
import io.etcdaws.membership.peersfile.FilesystemPeersFile;
import io.etcdaws.membership.peersfile.HighestLogIndexFile;
import io.etcdaws.membership.peersfile.LastEtcdStartFile;
import io.etcdaws.membership.peersfile.PeersFileParser;
import io.etcdaws.membership.peersfile.RebuildHistory;
import io.etcdaws.membership.peersfile.RestoreConfirmationFile;
import io.etcdaws.membership.round.ports.LocalFiles;
import io.etcdaws.model.CustomNamePlacements;
import io.etcdaws.model.DataDirectory;
import io.etcdaws.model.LastComparedVoters;
import io.etcdaws.model.PeersFileState;
import io.etcdaws.model.StoppedMemberData;
import io.etcdaws.model.TrialStartResult;
import io.etcdaws.model.aws.InstanceId;
import io.etcdaws.model.aws.LocalNode;
import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.model.etcd.HostAddress;
import io.etcdaws.model.etcd.InitialCluster;
import io.etcdaws.model.etcd.InitialCluster.Entry;
import io.etcdaws.model.etcd.MemberId;
import io.etcdaws.model.etcd.NextEtcdStart;
import io.etcdaws.platform.config.Defaults;
import io.etcdaws.platform.datadir.EtcdData;
import io.etcdaws.platform.etcd.options.PeersFileContent;
import io.etcdaws.platform.etcd.options.PeersFileFormat;
import io.etcdaws.platform.etcd.options.PeersFileSettings;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Recognizes the peers files that released commits wrote, and writes the same bytes for the same cluster. */
class ReleasedPeersFilesTest {
    private static final String UNIQUE = "etcd-cluster-1c7bd691190e8f2b";

    @ParameterizedTest
    @EnumSource
    void opensTheExtendedFilesInEveryFormat(PeersFileFormat format) {
        PeersFileSettings settings = Defaults.PEERS_FILE
                .with("format", format)
                .with("extended", true)
                .build();

        assertOpens("eee2aa00/stored/peers/extended." + format, "127.131.1.", "etcd-cluster", settings);
        assertOpens("fb450a68/stored/peers/extended." + format, "127.131.2.", UNIQUE, settings);
        assertOpens("e5468a21/stored/peers/extended." + format, "127.101.1.", UNIQUE, settings);
    }

    @ParameterizedTest
    @EnumSource
    void opensTheExtendedFilesThatNameTheDataDirectory(PeersFileFormat format) {
        String data = "/tmp/junit-16097286496005030762/i-00000001/data";

        assertOpens("5e8e247d/stored/peers/extended." + format, "127.101.1.", UNIQUE, extended(format, data));
        assertOpens("75dae59c/stored/peers/extended." + format, "127.150.1.", UNIQUE, extended(format, "/srv/etcd"));
        assertOpens("590dd1c4/stored/peers/extended." + format, "127.150.1.", UNIQUE, extended(format, "/srv/etcd"));
        for (String commit : List.of("67242f7f", "3a0f840b")) {
            assertOpens(
                    commit + "/stored/peers/extended." + format,
                    "127.150.1.",
                    UNIQUE,
                    extended(format, "/tmp/recorded/i-00000001/data"));
        }
    }

    private static PeersFileSettings extended(PeersFileFormat format, String dataDirectory) {
        return Defaults.PEERS_FILE
                .with("format", format)
                .with("extended", true)
                .with("dataDirectory", Optional.of(Path.of(dataDirectory)))
                .build();
    }

    @Test
    void opensThePlainFiles() {
        assertOpens("eee2aa00/stored/peers/plain.systemd", "127.131.1.", "", Defaults.PEERS_FILE.build());
        assertOpens("fb450a68/stored/peers/plain.systemd", "127.131.2.", UNIQUE, Defaults.PEERS_FILE.build());
        assertOpens("5e8e247d/stored/peers/plain.systemd", "127.101.1.", "", Defaults.PEERS_FILE.build());
        assertOpens("75dae59c/stored/peers/plain.systemd", "127.150.1.", "", Defaults.PEERS_FILE.build());
        assertOpens("590dd1c4/stored/peers/plain.systemd", "127.150.1.", "", Defaults.PEERS_FILE.build());
        assertOpens("67242f7f/stored/peers/plain.systemd", "127.150.1.", "", Defaults.PEERS_FILE.build());
        assertOpens("3a0f840b/stored/peers/plain.systemd", "127.150.1.", "", Defaults.PEERS_FILE.build());
    }

    @ParameterizedTest
    @CsvSource({
        "5e8e247d, c8e56121b6836f64, 10, 1139677215",
        "75dae59c, ca22bb76fd5e3500, 12, -247369677",
        "590dd1c4, ca22bb76fd5e3500, 12, 3455810078",
        "67242f7f, ca22bb76fd5e3500, 12, -1100520669",
        "3a0f840b, ca22bb76fd5e3500, 10, 979547969"
    })
    void opensTheLastStartAndItsTrial(String commit, String member, long logged, long stamp) {
        Path peers = Path.of("src/test/resources/released", commit, "stored/peers");
        TrialStartResult failed = new TrialStartResult(TrialStartResult.Outcome.FAILS, "3.6.17", "wal: crc mismatch");
        LastEtcdStartFile last =
                LastEtcdStartFile.read(peers.resolve("etcd-peers")).orElseThrow();

        assertEquals(new LastEtcdStartFile(member, logged, stamp, last.trial()), last);
        assertEquals(
                Optional.of(new LastEtcdStartFile(member, 12, 34, Optional.of(failed))),
                LastEtcdStartFile.read(peers.resolve("after-trial")));
    }

    @ParameterizedTest
    @CsvSource({
        "e5468a21, 6e9eba22d9bfbb40, c8e56121b6836f64, b2",
        "5e8e247d, 6e9eba22d9bfbb40, c8e56121b6836f64, b2",
        "75dae59c, e352a8fdc4d1ca52, ca22bb76fd5e3500, 2b688658e37b7e49",
        "590dd1c4, e352a8fdc4d1ca52, ca22bb76fd5e3500, 2b688658e37b7e49",
        "67242f7f, e352a8fdc4d1ca52, ca22bb76fd5e3500, 2b688658e37b7e49",
        "3a0f840b, e352a8fdc4d1ca52, ca22bb76fd5e3500, 2b688658e37b7e49"
    })
    void opensTheFilesBesideIt(String commit, String cluster, String own, String other) {
        Path peersFile = Path.of("src/test/resources/released", commit, "stored/peers/etcd-peers");
        MemberId member = MemberId.parseHex(own);
        var identity = new DataDirectory.Identity(member, ClusterId.parseHex(cluster));

        assertEquals(
                Optional.of(new LastComparedVoters(identity, Set.of(member, MemberId.parseHex(other)))),
                new ComparedVotersFile(peersFile).read());
        assertEquals(1, new RebuildHistory(peersFile).countBefore(member, Instant.parse("2026-12-27T16:00:00Z")));
    }

    @ParameterizedTest
    @CsvSource({"75dae59c, 12", "590dd1c4, 12", "67242f7f, 12", "3a0f840b, 10"})
    void opensTheLastEntryAndTheLockOfPeriodicMode(String commit, long entry) {
        Path stored = Path.of("src/test/resources/released", commit, "stored");
        Path peersFile = stored.resolve("peers/etcd-peers");
        EtcdData data = new EtcdData(stored.resolve("data"), EtcdData.Origin.SETTING, Optional.empty());
        var identity = data.inspect().directory().identity().orElseThrow();

        assertEquals(
                Optional.of(entry),
                new HighestLogIndexFile(peersFile, data.files()).read(identity).map(StoppedMemberData.Noted::entry));
        assertEquals(
                ActivityLock.State.RELEASED,
                ActivityLock.ofPeriodicMode(peersFile).state());
    }

    @ParameterizedTest
    @CsvSource({"67242f7f, 2027-01-02T02:04:37Z", "3a0f840b, 2027-01-02T17:26:07Z"})
    void opensTheTimeOfAConfirmedRestore(String commit, Instant at) {
        var file =
                new RestoreConfirmationFile(Path.of("src/test/resources/released", commit, "stored/peers/etcd-peers"));

        assertTrue(file.isRecent(at));
        assertFalse(file.isRecent(at.plus(Duration.ofHours(1))));
    }

    @ParameterizedTest
    @ValueSource(strings = {"67242f7f", "3a0f840b"})
    void opensTheInstanceOfAMemberWithACustomName(String commit) {
        var file =
                new CustomNamePlacementFile(Path.of("src/test/resources/released", commit, "stored/peers/etcd-peers"));
        var member = new DataDirectory.Identity(
                MemberId.parseHex("c9a6ff11df16bc5"), ClusterId.parseHex("4e42078891123d7f"));
        var place = new CustomNamePlacements.Place(new InstanceId("i-00000001"), HostAddress.parse("127.150.3.1"));

        assertEquals(new CustomNamePlacements(Map.of(member, place)), file.read());
    }

    private static void assertOpens(String file, String network, String token, PeersFileSettings settings) {
        Optional<String> text = FilesystemPeersFile.at(Path.of("src/test/resources/released", file))
                .content();
        List<Entry> entries = List.of(
                new Entry("i-00000001", "http://" + network + "1:2380"),
                new Entry("i-00000002", "http://" + network + "2:2380"));
        InitialCluster cluster = new InitialCluster(InitialCluster.State.NEW, "i-00000001", entries, token, false);
        assertEquals(Optional.of(PeersFileContent.of(cluster, settings)), text);

        boolean fits = PeersFileParser.fits(text.orElseThrow(), settings);
        var files = new LocalFiles.Contents(
                DataDirectory.EMPTY,
                text,
                fits,
                Optional.empty(),
                false,
                Optional.empty(),
                NextEtcdStart.UNKNOWN,
                CustomNamePlacements.NONE,
                Set.of());
        assertEquals(PeersFileState.CURRENT, files.peersFileOf(node("i-00000001", network + "1")));
        assertEquals(PeersFileState.OUTDATED, files.peersFileOf(node("i-00000001", network + "9")));
        assertEquals(PeersFileState.MISSING, files.peersFileOf(node("i-00000002", network + "2")));
    }

    private static LocalNode node(String id, String address) {
        return new LocalNode(new InstanceId(id), HostAddress.parse(address), "us-east-1", "us-east-1a");
    }
}
