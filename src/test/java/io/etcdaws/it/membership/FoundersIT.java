package io.etcdaws.it.membership;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.it.LabGroup;
import io.etcdaws.it.LabNode;
import io.etcdaws.it.Processes;
import io.etcdaws.it.Processes.Result;
import io.etcdaws.it.WholeProgramTest;
import io.etcdaws.platform.ExitCode;
import io.etcdaws.sandbox.aws.EmulatedOutage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A group runs only one-shot mode, so no process sees its new cluster serve. */
@Tag("founders")
class FoundersIT extends WholeProgramTest {
    private static final String TAG = "etcd-aws:cluster-id";
    private static final int REFUSED = ExitCode.REFUSED.code();

    /** All nodes decide before any etcd starts, as in a new group. */
    private static void formAndWrite(List<LabNode> founders) {
        founders.forEach(LabNode::onceSucceeds);
        founders.forEach(LabNode::startEtcd);
        LabGroup.awaitHealthy(founders);
        founders.getFirst().etcdctl("put", "key", "kept").succeeded();
    }

    private static Result assertFormsNothing(LabNode node) {
        Result waited = node.run("--once", "--timeout", "8s");
        assertEnds(REFUSED, "the group has begun to form cluster", waited);
        return waited;
    }

    /** Returns the options of the advised {@code --once}. */
    private static String[] adviceOn(LabNode node) {
        return assertFormsNothing(node)
                .stderr()
                .replaceFirst("(?s).*etcd-aws --once (--force-empty-cluster \\w+).*", "$1")
                .split(" ", -1);
    }

    private static String valueOn(LabNode node) {
        return node.etcdctl("get", "key", "--print-value-only").succeeded().strip();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void twoReplacementsFormNoEmptyClusterWhileTheThirdReboots(boolean sameAddresses) {
        LabGroup group = groupOf(3);
        formAndWrite(group.nodes());
        group.node(2).killEtcd();
        group.node(0).terminate();
        group.node(1).terminate();

        for (LabNode old : List.of(group.node(0), group.node(1))) {
            LabNode replacement = sameAddresses ? group.launchAt(old.address()) : group.launch();
            assertFalse(Files.exists(replacement.peersFile()));
        }

        for (LabNode replacement : List.of(group.node(3), group.node(4))) {
            assertFormsNothing(replacement);
            assertFalse(Files.exists(replacement.peersFile()));
        }
        group.node(2).onceSucceeds();
    }

    @Test
    void foundersThatHaveLostTheirDataDoNotFormItAgainAndTheAdviceGivesItUp() {
        LabGroup group = groupOf(3);
        group.nodes().forEach(LabNode::knowingItsData);
        formAndWrite(group.nodes());
        group.nodes().forEach(LabNode::killEtcd);
        LabNode withoutDirectory = group.node(0);
        LabNode withoutMember = group.node(1);
        withoutDirectory.wipeData();
        Processes.run("rm -r " + withoutMember.dataDirectory().resolve("member"));

        assertFormsNothing(withoutDirectory);
        String[] advice = adviceOn(withoutMember);

        withoutDirectory.decideAndStartEtcd(advice);
        withoutMember.decideAndStartEtcd();
        LabGroup.awaitHealthy(List.of(withoutDirectory, withoutMember));
        assertEquals("", valueOn(withoutMember));
        assertEnds(REFUSED, "beside the group's cluster", group.node(2).run("--once"));
    }

    @Test
    void foundersWithNewRootVolumesWaitForTheOneThatHasTheData() {
        LabGroup group = groupOf(3);
        group.nodes().forEach(LabNode::knowingItsData);
        formAndWrite(group.nodes());
        group.nodes().forEach(LabNode::killEtcd);

        for (LabNode node : group.nodes().subList(0, 2)) {
            node.wipeData();
            Processes.run("rm " + node.peersFile() + "*");
            assertEnds(REFUSED, "has begun to form it before", assertFormsNothing(node));
            assertFalse(Files.exists(node.peersFile()));
        }
        group.node(2).onceSucceeds();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aLateFounderThatHasLostItsDiskDoesNotVoteForOneThatMissedItsStart(boolean alsoRootVolume) {
        LabGroup group = groupOf(3);
        group.nodes().forEach(LabNode::knowingItsData);
        LabNode intact = group.node(0);
        LabNode behind = group.node(1);
        LabNode late = group.node(2);
        formAndWrite(List.of(intact, behind));
        behind.killEtcd();
        // A founder that has never run gives the quorum.
        late.decideAndStartEtcd();
        LabGroup.awaitHealthy(List.of(intact, late));
        intact.etcdctl("put", "key", "later").succeeded();
        List.of(intact, late).forEach(LabNode::killEtcd);
        late.wipeData();
        if (alsoRootVolume) {
            Processes.run("rm " + late.peersFile() + "*");
        }
        behind.decideAndStartEtcd();
        Awaitility.await("the peer port")
                .untilAsserted(() -> Processes.run("curl -sSf " + behind.peerUrl() + "/members"));

        assertEnds(REFUSED, "the cluster to regain quorum", late.run("--once", "--timeout", "10s"));

        intact.decideAndStartEtcd();
        LabGroup.awaitHealthy(List.of(intact, behind));
        assertEquals("later", valueOn(behind));
    }

    @ParameterizedTest
    @ValueSource(ints = {46, 49})
    void aGroupWithManyTagsFormsOnceTheAdvisedRoomIsMade(int tags) {
        LabGroup group = groupOf(3);
        group.nodes().forEach(LabNode::knowingItsData);
        IntStream.range(group.cloud().tags().size(), tags)
                .forEach(number -> group.cloud().tag("team-" + number, "a"));
        if (tags == 49) {
            group.nodes().forEach(node -> assertEnds(REFUSED, "tags", node.run("--once")));
            IntStream.range(40, tags).forEach(number -> group.cloud().untag("team-" + number));
        }

        formAndWrite(group.nodes());

        assertEquals("kept", valueOn(group.node(2)));
    }

    @Test
    void theAdviceAlsoGivesUpAClusterForWhichALateFounderWaits() {
        LabGroup group = groupOf(3);
        group.nodes().forEach(LabNode::knowingItsData);
        List<LabNode> early = group.nodes().subList(0, 2);
        formAndWrite(early);
        early.forEach(LabNode::killEtcd);
        early.forEach(LabNode::wipeData);
        group.node(2).decideAndStartEtcd();
        Awaitility.await("the peer port")
                .untilAsserted(() -> Processes.run("curl -sSf " + group.node(2).peerUrl() + "/members"));

        group.node(0).decideAndStartEtcd(adviceOn(group.node(0)));
        group.node(1).decideAndStartEtcd();

        LabGroup.awaitHealthy(early);
        assertEquals("", valueOn(group.node(1)));
    }

    @Test
    void aFounderThatCannotWriteItsNoteAnnouncesNothingAndFormsTheClusterLater() throws IOException {
        LabGroup group = groupOf(1);
        LabNode node = group.node(0).knowingItsData();
        Path note = Path.of(node.peersFile() + ".founded");
        Files.createDirectories(note.resolve("obstacle"));

        assertEnds(ExitCode.PEERS_FILE.code(), "cannot begin to form the cluster", node.run("--once"));
        assertFalse(Files.exists(node.peersFile()));
        assertFalse(group.cloud().tags().containsKey(TAG));

        Processes.run("rm -r " + note);
        node.decideAndStartEtcd();
        LabGroup.awaitHealthy(List.of(node));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aGroupFormsIfOneFounderRebootsFirstAndAnotherNeverBoots(boolean seesData) {
        LabGroup group = groupOf(3);
        List<LabNode> founders = List.copyOf(group.nodes());
        List<LabNode> booting = founders.subList(0, 2);
        if (seesData) {
            booting.forEach(LabNode::knowingItsData);
        }
        LabNode first = group.node(0);
        first.onceSucceeds();
        assertTrue(
                group.cloud().tags().getOrDefault(TAG, "").startsWith("forming "),
                group.cloud().tags()::toString);
        assertEquals(LabGroup.newClusterFile(first, founders), first.peers());
        group.node(2).terminate();
        LabNode replacement = group.launch();

        first.decideAndStartEtcd();
        assertEquals(LabGroup.newClusterFile(first, founders), first.peers());
        Awaitility.await("the peer port")
                .untilAsserted(() -> Processes.run("curl -sSf " + first.peerUrl() + "/members"));
        first.killEtcd();
        first.decideAndStartEtcd();
        group.node(1).decideAndStartEtcd();
        LabGroup.awaitHealthy(booting);
        replacement.with("ETCD_AWS_MEMBERSHIP_REMOVE_AFTER", "2s").decideAndStartEtcd();

        LabGroup.awaitMembers(List.of(first, group.node(1), replacement));
        assertEquals(LabGroup.clusterId(first), group.cloud().tags().get(TAG));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void twoFoundersFormTheAnnouncedClusterIfTheFirstIsReplacedBeforeTheyBoot(boolean sameAddress) {
        LabGroup group = groupOf(3);
        List<LabNode> founders = List.copyOf(group.nodes());
        List<LabNode> left = founders.subList(1, 3);
        LabNode first = group.node(0);
        first.onceSucceeds();
        first.terminate();
        LabNode replacement = sameAddress ? group.launchAt(first.address()) : group.launch();
        assertFormsNothing(replacement);

        for (LabNode founder : left) {
            founder.decideAndStartEtcd();
            assertEquals(LabGroup.newClusterFile(founder, founders), founder.peers());
        }
        LabGroup.awaitHealthy(left);
        replacement.with("ETCD_AWS_MEMBERSHIP_REMOVE_AFTER", "2s").decideAndStartEtcd();

        LabGroup.awaitMembers(List.of(left.get(0), left.get(1), replacement));
    }

    @Test
    void aNodeThatJoinsTagsAClusterWithoutATag() {
        LabGroup group = groupOf(1).serving();

        group.launch().onceSucceeds();

        assertEquals(LabGroup.clusterId(group.node(0)), group.cloud().tags().get(TAG));
    }

    @Test
    void withoutThePermissionOnlyTheFlagFormsAClusterAndNodesStillStartAndJoin() {
        LabGroup group = groupOf(1);
        group.aws()
                .failApis(action -> action.equals("CreateOrUpdateTags") ? EmulatedOutage.DENIED : EmulatedOutage.NONE);
        LabNode first = group.node(0).knowingItsData();

        Result refused = first.run("--once");
        assertEnds(REFUSED, "autoscaling:CreateOrUpdateTags", refused);
        assertEnds(REFUSED, "--force-empty-cluster", refused);
        assertFalse(Files.exists(Path.of(first.peersFile() + ".founded")));
        assertFalse(Files.exists(first.peersFile()));

        first.decideAndStartEtcd("--force-empty-cluster");
        LabGroup.awaitHealthy(List.of(first));
        first.killEtcd();
        first.decideAndStartEtcd();
        LabGroup.awaitHealthy(List.of(first));
        LabNode second = group.launch();
        second.decideAndStartEtcd();
        Awaitility.await("the learner").until(() -> LabGroup.members(first).containsValue("learner " + second.id()));
        assertFalse(group.cloud().tags().containsKey(TAG));
    }

    @Test
    void theAdvisedTagFormsAClusterWithoutThePermission() {
        LabGroup group = groupOf(1);
        group.aws()
                .failApis(action -> action.equals("CreateOrUpdateTags") ? EmulatedOutage.DENIED : EmulatedOutage.NONE);
        LabNode node = group.node(0);

        group.cloud().tag(TAG, node.run("--once").stderr().replaceFirst("(?s).*\"(forming \\w+)\".*", "$1"));

        node.decideAndStartEtcd();
        LabGroup.awaitHealthy(List.of(node));
    }

    /** No file tells an etcd that has exited for a typo from one whose data is hidden, or is lost. */
    @ParameterizedTest
    @ValueSource(strings = {"typo", "kept", "lost"})
    void aLoneFounderWithHiddenDataStartsOnlyWithItAndNamesAWayOutThatWorks(String data) {
        LabNode node = groupOf(1).node(0);
        node.onceSucceeds();
        if (!data.equals("typo")) {
            formAndWrite(List.of(node));
            node.killEtcd();
        }
        if (data.equals("lost")) {
            node.wipeData();
        }
        long sixteenMinutesAgo = Instant.now().minus(Duration.ofMinutes(16)).getEpochSecond();
        Processes.run("sed -i -E 's/ [0-9]+ / " + sixteenMinutesAgo + " /' " + node.peersFile() + ".founded");

        assertEnds(0, "status names the way out", node.run("--once"));

        assertTrue(node.peers().contains("STATE=existing"), node::peers);
        String status = node.run("status").stdout();
        assertTrue(status.matches("(?s)No cluster yet\nCause: [^\n]*cannot see its data\n.*"), status);
        String advice = status.replaceFirst("(?s).*etcd-aws --once (--force-empty-cluster \\w+).*", "$1");
        node.decideAndStartEtcd(data.equals("kept") ? new String[0] : advice.split(" ", -1));
        LabGroup.awaitHealthy(List.of(node));
        assertEquals(data.equals("kept") ? "kept" : "", valueOn(node));
    }

    @Test
    void aLoneFounderThatSeesItsDataFormsSixteenMinutesAfterATypo() {
        LabNode node = groupOf(1).node(0).knowingItsData();
        node.onceSucceeds();
        long sixteenMinutesAgo = Instant.now().minus(Duration.ofMinutes(16)).getEpochSecond();
        Processes.run("sed -i -E 's/ [0-9]+ / " + sixteenMinutesAgo + " /' " + node.peersFile() + ".founded");

        formAndWrite(List.of(node));

        assertEquals("kept", valueOn(node));
    }
}
