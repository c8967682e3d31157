package io.etcdaws.membership.round;

import static io.etcdaws.Samples.SELF;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.Samples;
import io.etcdaws.membership.observe.GroupScanner.Depth;
import io.etcdaws.membership.peersfile.PeersFileWriter;
import io.etcdaws.membership.rules.StartWithOwnDataRules;
import io.etcdaws.model.DataDirectory;
import io.etcdaws.model.DecisionPolicy;
import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.model.etcd.HostAddress;
import io.etcdaws.model.etcd.InitialCluster;
import io.etcdaws.model.etcd.InitialCluster.Entry;
import io.etcdaws.model.etcd.InitialCluster.State;
import io.etcdaws.model.etcd.MemberId;
import io.etcdaws.model.etcd.PeerUrl;
import io.etcdaws.platform.ExitCode;
import io.etcdaws.platform.aws.AwsCallException.Kind;
import io.etcdaws.platform.config.Defaults;
import io.etcdaws.platform.config.ReconcileSettings.Mode;
import io.etcdaws.platform.etcd.options.PeersFileContent;
import io.etcdaws.platform.etcd.options.PeersFileFormat;
import io.etcdaws.platform.etcd.options.PeersFileSettings;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** A node with its own data gets a peers file that fits its settings, and asks no peer for it. */
class ChangedSettingsTest extends ReconcilerFixture {
    private static final List<Entry> MEMBERS =
            List.of(new Entry("i-0000000a", "http://10.0.0.1:2380"), new Entry("i-0000000b", "http://10.0.0.2:2380"));
    private static final PeersFileSettings EXTENDED = extended().build();

    private static Defaults<PeersFileSettings> extended() {
        return Defaults.PEERS_FILE.with("extended", true);
    }

    static Stream<PeersFileSettings> changed() {
        Stream<Defaults<PeersFileSettings>> formats = Stream.of(PeersFileFormat.values())
                .filter(format -> format != EXTENDED.format())
                .map(format -> extended().with("format", format));
        Stream<Defaults<PeersFileSettings>> others = Stream.of(
                Defaults.PEERS_FILE,
                extended().with("clientPort", 12379),
                extended().with("clientScheme", "https"),
                extended().with("dataDirectory", Optional.of(Path.of("/data/etcd"))));
        return Stream.concat(formats, others).map(Defaults::build);
    }

    private void stored(List<Entry> members, PeersFileSettings settings) {
        files.data = DataDirectory.of(new MemberId(1), new ClusterId(0xc1)).writtenOn(SELF.id());
        files.machine = Optional.of(SELF.id());
        var formed = new InitialCluster(State.NEW, "i-0000000a", members, "a-token", false);
        files.peersFile = Optional.of(PeersFileContent.of(formed, settings));
    }

    private void startWithoutAws() {
        start();
        scanFails(Kind.UNREACHABLE);
    }

    private void assertRewrittenWith(List<Entry> members) {
        PeersFileWriter.Write write = expectWrite(State.EXISTING);
        assertEquals(new InitialCluster(State.EXISTING, "i-0000000a", members, "", false), write.cluster());
        write.replyTo().tell(WRITTEN);
        assertEnded(ExitCode.DONE, "wrote the file");
    }

    @ParameterizedTest
    @MethodSource("changed")
    void writesTheFileAgainWithItsMembers(PeersFileSettings settings) {
        stored(MEMBERS, EXTENDED);
        files.settings = settings;
        startWithoutAws();
        assertRewrittenWith(MEMBERS);
        assertEquals(List.of(), etcd.asked);
    }

    @ParameterizedTest
    @MethodSource("changed")
    void readsTheMembersFromEveryKindOfFileAndNeedsNoMetadata(PeersFileSettings before) {
        stored(MEMBERS, before);
        files.settings = EXTENDED;
        spawn(Mode.ONCE);
        metadataFails();
        assertRewrittenWith(MEMBERS);
        assertEquals(List.of(), etcd.asked);
    }

    @ParameterizedTest
    @MethodSource("changed")
    void keepsAFileThatFits(PeersFileSettings settings) {
        stored(MEMBERS, settings);
        files.settings = settings;
        startWithoutAws();
        assertEnded(ExitCode.DONE, "does not need to change");
    }

    @Test
    void alsoWritesTheFileAgainAfterItHasAskedThePeers() {
        stored(MEMBERS, EXTENDED);
        files.etcdEndedEarly = true;
        startWithoutAws();
        identified();
        scanned(alone(), Depth.TAG);
        scanned(alone());
        assertRewrittenWith(MEMBERS.subList(0, 1));
    }

    @Test
    void keepsThePeerUrlThatTheOtherMembersKnowAndSaysSo() {
        stored(List.of(new Entry("i-0000000a", "http://10.0.0.1:7001")), EXTENDED);
        files.settings = EXTENDED;
        startWithoutAws();
        assertEnded(ExitCode.DONE, "keeps its peer URL");
    }

    @Test
    void alsoKeepsThatPeerUrlInAnotherFormat() {
        List<Entry> known = List.of(new Entry("i-0000000a", "https://10.0.0.1:2380"));
        stored(known, EXTENDED);
        startWithoutAws();
        assertRewrittenWith(known);
    }

    @ParameterizedTest
    @CsvSource({"http://10.0.0.1:7001, true", "https://10.0.0.1:2380, true", "http://10.0.0.1:2380, false"})
    void theWarningNamesBothPeerUrlsAndTheCommand(String url, boolean warns) {
        var file = new InitialCluster(State.EXISTING, "a", List.of(new Entry("a", url)), "", false);
        Optional<String> warning =
                StartWithOwnDataRules.describeOtherPeerUrl(file, Samples.policy(DecisionPolicy.Role.MEMBER, false));
        assertEquals(warns, warning.isPresent());
        warning.ifPresent(text ->
                assertTrue(text.contains("keeps " + url) && text.contains("--peer-urls=http://10.0.0.1:2380"), text));
    }

    @Test
    void replacesADamagedFile() {
        stored(MEMBERS, EXTENDED);
        files.peersFile = Optional.of("ETCD_NAME=i-0000000a\nETCD_INITIAL_CLUSTER=\"i-0000000a=http://10.0.0.1:");
        startWithoutAws();
        assertRewrittenWith(MEMBERS.subList(0, 1));
    }

    @Test
    void startsWithAFileThatItCannotReadBackIfTheMetadataFails() {
        stored(MEMBERS, EXTENDED);
        files.peersFile = Optional.of("ETCD_NAME=i-0000000a\n");
        spawn(Mode.ONCE);
        metadataFails();
        assertEnded(ExitCode.DONE, "does not need to change");
    }

    @ParameterizedTest
    @CsvSource({"etcd1.example, etcd1.example", "10.0.1.1, 10.0.1.1", "10.0.9.9, 10.0.0.1", "localhost, 10.0.0.1"})
    void keepsADnsNameOrASecondAddressOfThisMachine(String before, String after) {
        stored(List.of(new Entry("i-0000000a", "http://" + before + ":2380")), EXTENDED);
        files.ownHosts = Set.of(HostAddress.parse("10.0.1.1"));
        startWithoutAws();
        assertRewrittenWith(List.of(new Entry("i-0000000a", "http://" + after + ":2380")));
    }

    @ParameterizedTest
    @CsvSource({"[fd00::1], [fd00::1]", "[::1], 10.0.0.1", "10.0.9.9, 10.0.0.1"})
    void keepsAnAddressOfTheOtherIpFamilyThatTheMachineDoesNotShow(String before, String after) {
        String url = "http://" + before + ":2380";
        stored(List.of(new Entry("i-0000000a", url)), EXTENDED);
        files.data = files.data.withPeerUrls(List.of(PeerUrl.parse(url)));
        startWithoutAws();
        assertRewrittenWith(List.of(new Entry("i-0000000a", "http://" + after + ":2380")));
    }
}
