package io.etcdaws.membership.round;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.membership.peersfile.ActivityLock;
import io.etcdaws.membership.peersfile.CustomNamePlacementFile;
import io.etcdaws.membership.peersfile.FilesystemPeersFile;
import io.etcdaws.membership.peersfile.HighestLogIndexFile;
import io.etcdaws.membership.peersfile.LastAgreementFile;
import io.etcdaws.membership.peersfile.LastEtcdStartFile;
import io.etcdaws.membership.peersfile.PeersFileParser;
import io.etcdaws.membership.peersfile.RebuildHistory;
import io.etcdaws.membership.peersfile.RestoreConfirmationFile;
import io.etcdaws.membership.round.ports.LocalFiles;
import io.etcdaws.model.CustomNamePlacements;
import io.etcdaws.model.DataDirectory;
import io.etcdaws.model.EarlierStart;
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
import io.etcdaws.model.tag.LastAgreement;
import io.etcdaws.platform.config.Defaults;
import io.etcdaws.platform.datadir.EtcdData;
import io.etcdaws.platform.etcd.options.PeersFileContent;
import io.etcdaws.platform.etcd.options.PeersFileFormat;
import io.etcdaws.platform.etcd.options.PeersFileSettings;
import io.etcdaws.released.EachRelease;
import io.etcdaws.released.Release;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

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

        assertOpens(Release.named("eee2aa00"), "extended." + format, "127.131.1.", "etcd-cluster", settings);
        assertOpens(Release.named("fb450a68"), "extended." + format, "127.131.2.", UNIQUE, settings);
        assertOpens(Release.named("e5468a21"), "extended." + format, "127.101.1.", UNIQUE, settings);
    }

    @ParameterizedTest
    @EachRelease(since = "0.2.0", rows = "peers-file")
    void opensThePlainFileAndTheExtendedFilesThatNameTheDataDirectory(Release release, String network, String data) {
        assertOpens(release, "plain.systemd", network, "", Defaults.PEERS_FILE.build());
        for (PeersFileFormat format : PeersFileFormat.values()) {
            assertOpens(release, "extended." + format, network, UNIQUE, extended(format, data));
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
    void opensThePlainFilesOfTheFirstReleases() {
        assertOpens(Release.named("eee2aa00"), "plain.systemd", "127.131.1.", "", Defaults.PEERS_FILE.build());
        assertOpens(Release.named("fb450a68"), "plain.systemd", "127.131.2.", UNIQUE, Defaults.PEERS_FILE.build());
    }

    @ParameterizedTest
    @EachRelease(since = "0.2.0", rows = "last-start")
    void opensTheLastStartAndItsTrial(Release release, String member, long logged, long stamp) {
        Path peers = release.files().resolve("stored/peers");
        TrialStartResult failed = new TrialStartResult(TrialStartResult.Outcome.FAILS, "3.6.17", "wal: crc mismatch");
        LastEtcdStartFile last =
                LastEtcdStartFile.read(peers.resolve("etcd-peers")).ifKnown().orElseThrow();

        assertEquals(new LastEtcdStartFile(member, logged, stamp, last.trial()), last);
        assertEquals(
                Optional.of(new LastEtcdStartFile(member, 12, 34, Optional.of(failed))),
                LastEtcdStartFile.read(peers.resolve("after-trial")).ifKnown());
    }

    @ParameterizedTest
    @EachRelease(since = "e5468a21", rows = "witnesses")
    void opensTheFilesBesideIt(Release release, String cluster, String own, String other) {
        Path peersFile = release.files().resolve("stored/peers/etcd-peers");
        MemberId member = MemberId.parseHex(own);

        assertEquals(
                Optional.of(
                        LastAgreement.assumed(ClusterId.parseHex(cluster), Set.of(member, MemberId.parseHex(other)))),
                new LastAgreementFile(peersFile).read().ifKnown());
        assertEquals(1, new RebuildHistory(peersFile).countBefore(member, Instant.parse("2026-12-27T16:00:00Z")));
    }

    @ParameterizedTest
    @EachRelease(since = "0.3.0", rows = "last-entry")
    void opensTheLastEntryAndTheLockOfPeriodicMode(Release release, long entry) {
        Path stored = release.files().resolve("stored");
        Path peersFile = stored.resolve("peers/etcd-peers");
        EtcdData data = new EtcdData(stored.resolve("data"), EtcdData.Origin.SETTING, Optional.empty());
        var identity = data.inspect().directory().identity().orElseThrow();

        assertEquals(
                Optional.of(entry),
                new HighestLogIndexFile(peersFile, data.files())
                        .read(identity, false)
                        .map(StoppedMemberData.Noted::entry));
        assertEquals(
                ActivityLock.State.RELEASED,
                ActivityLock.ofPeriodicMode(peersFile).state());
    }

    @ParameterizedTest
    @EachRelease(since = "0.7.0")
    void opensTheLockOfARestoreThatHasEnded(Release release) {
        Path peersFile = release.files().resolve("stored/peers/etcd-peers");

        assertEquals(
                ActivityLock.State.RELEASED, ActivityLock.ofRestore(peersFile).state());
    }

    @ParameterizedTest
    @EachRelease(since = "0.5.0", rows = "confirmed")
    void opensTheTimeOfAConfirmedRestore(Release release, Instant at) {
        var file = new RestoreConfirmationFile(release.files().resolve("stored/peers/etcd-peers"));

        assertTrue(file.isRecent(at));
        assertFalse(file.isRecent(at.plus(Duration.ofHours(1))));
    }

    @ParameterizedTest
    @EachRelease(since = "0.5.0")
    void opensTheInstanceOfAMemberWithACustomName(Release release) {
        var file = new CustomNamePlacementFile(release.files().resolve("stored/peers/etcd-peers"));
        var member = new DataDirectory.Identity(
                MemberId.parseHex("c9a6ff11df16bc5"), ClusterId.parseHex("4e42078891123d7f"));
        var place = new CustomNamePlacements.Place(new InstanceId("i-00000001"), HostAddress.parse("127.150.3.1"));

        assertEquals(new CustomNamePlacements(Map.of(member, place)), file.read());
    }

    private static void assertOpens(
            Release release, String file, String network, String token, PeersFileSettings settings) {
        Optional<String> text = FilesystemPeersFile.at(release.files().resolve("stored/peers/" + file))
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
                new EarlierStart(
                        text.flatMap(PeersFileParser::parse),
                        Set.of(),
                        false,
                        false,
                        Optional.empty(),
                        Optional.empty()),
                Optional.empty(),
                NextEtcdStart.UNKNOWN,
                CustomNamePlacements.NONE);
        assertEquals(PeersFileState.CURRENT, files.peersFileOf(node("i-00000001", network + "1")));
        assertEquals(PeersFileState.OUTDATED, files.peersFileOf(node("i-00000001", network + "9")));
        assertEquals(PeersFileState.MISSING, files.peersFileOf(node("i-00000002", network + "2")));
    }

    private static LocalNode node(String id, String address) {
        return new LocalNode(new InstanceId(id), HostAddress.parse(address), "us-east-1", "us-east-1a");
    }
}
