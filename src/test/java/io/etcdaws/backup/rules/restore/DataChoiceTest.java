package io.etcdaws.backup.rules.restore;

import static io.etcdaws.Samples.A;
import static io.etcdaws.Samples.B;
import static io.etcdaws.Samples.C;
import static io.etcdaws.Samples.CLUSTER;
import static io.etcdaws.Samples.T0;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.Samples;
import io.etcdaws.backup.rules.DataVersion;
import io.etcdaws.backup.rules.restore.Candidate.Kind;
import io.etcdaws.model.ClusterTag;
import io.etcdaws.model.DataDirectory;
import io.etcdaws.model.Group;
import io.etcdaws.model.Observation;
import io.etcdaws.model.PeerState;
import io.etcdaws.model.RevisionLimit;
import io.etcdaws.model.aws.Instance;
import io.etcdaws.model.etcd.Address;
import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.model.etcd.Database;
import io.etcdaws.model.etcd.Member;
import io.etcdaws.model.etcd.MemberId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The cluster had the members A, B and C. This node is A. Unless a test says otherwise, only the instances that it names exist. */
class DataChoiceTest {
    private static final List<Member> MEMBERS = List.of(A, B, C);
    private static final PeerState STOPPED = new PeerState.NotServing();
    private static final PeerState HANGS = new PeerState.Silent("timed out");

    private final List<Candidate> candidates = new ArrayList<>();
    private final Map<ClusterId, String> unlisted = new HashMap<>();
    private final List<String> gaps = new ArrayList<>();
    private final Map<Integer, PeerState> nodes = new TreeMap<>(Map.of(1, STOPPED));
    private final List<DataVersion> firstChanges = new ArrayList<>();
    private Moment until = Moment.LATEST;
    private String tag = "c1";
    private boolean replace;
    private boolean acceptsLoss;

    private Observation seen() {
        List<Instance> instances =
                nodes.keySet().stream().map(Samples::instance).toList();
        Map<Address, PeerState> peers = new HashMap<>();
        nodes.forEach((number, state) -> peers.put(Samples.address(number), state));
        Group group = new Group("etcd", instances.size(), instances, Optional.of(ClusterTag.parse(tag)));
        return Samples.observation(T0, Samples.SELF, group, DataDirectory.EMPTY, peers);
    }

    private DataChoice choice() {
        boolean goesBack = DataChoice.goesBack(replace, false, seen());
        DataChoice.Criteria criteria = new DataChoice.Criteria(false, until, goesBack, replace, acceptsLoss);
        return new DataChoice(criteria, new KnownData(candidates, Map.of(), unlisted, gaps, firstChanges), seen());
    }

    private Candidate stored(Kind kind, long cluster, long revision) {
        DataVersion version = new DataVersion(
                Optional.of(new ClusterId(cluster)), revision, T0.minusSeconds(100 - candidates.size()));
        List<Candidate.KnownMember> members =
                MEMBERS.stream().map(Candidate.KnownMember::of).toList();
        candidates.add(new Candidate("s" + revision, "s" + revision, kind, version, members));
        return candidates.get(candidates.size() - 1);
    }

    private Candidate snapshot(long revision) {
        return stored(Kind.SNAPSHOT, 0xc1, revision);
    }

    private Candidate running(int number, PeerState.MemberWithData state, long revision) {
        nodes.put(number, state);
        candidates.add(Candidate.running(Samples.instance(number).id(), state, revision, seen()));
        return candidates.get(candidates.size() - 1);
    }

    private Candidate withoutQuorum(int number, long revision) {
        return running(
                number,
                Samples.serving(CLUSTER, new MemberId(number), MEMBERS, Optional.empty(), false, false),
                revision);
    }

    private void serving(long revision) {
        for (int number = 1; number <= 3; number++) {
            running(number, (PeerState.Serving) Samples.serving(number, A, B, C), revision);
        }
    }

    private void assertRestores(Candidate expected) {
        assertEquals(Optional.of(expected), choice().latest());
        assertEquals(Optional.empty(), choice().objection(expected));
    }

    private void assertRefusesUntilTheLossIsAccepted(Candidate next, String why) {
        assertEquals(Optional.of(next), choice().latest());
        String objection = choice().objection(next).orElseThrow();
        assertTrue(objection.contains(why), objection);
        assertEquals(
                "etcd-aws snapshot restore " + next.name(),
                choice().commandFor(next).split(" --", -1)[0]);
        acceptsLoss = true;
        assertRestores(next);
    }

    private String warnings(Candidate chosen) {
        return String.join("\n", choice().warnings(chosen));
    }

    @Test
    void aClusterWithoutWritesIsNewerThanASnapshotOnlyIfTheTagNamesIt() {
        Candidate snapshot = stored(Kind.SNAPSHOT, 0xc2, 10);
        Candidate empty = withoutQuorum(1, 1);
        assertEquals(Optional.of(empty), choice().latest());

        tag = "c3";
        assertEquals(Optional.of(snapshot), choice().latest());
        assertTrue(warnings(empty).contains("will be lost: s10"));
    }

    @Test
    void replaceTakesTheNewestDataIfTheOtherNodesHang() {
        snapshot(10);
        Candidate own = withoutQuorum(1, 60);
        nodes.putAll(Map.of(2, HANGS, 3, HANGS));
        replace = true;

        assertRestores(own);
    }

    @Test
    void theAdviceForNodesThatHangCannotReplaceThemOnceTheyServe() {
        snapshot(10);
        Candidate own = withoutQuorum(1, 60);
        nodes.putAll(Map.of(2, HANGS, 3, HANGS));

        assertEquals("etcd-aws snapshot restore i-0000000a --accept-data-loss", choice().commandFor(own));
        replace = true;
        assertEquals("etcd-aws snapshot restore i-0000000a --accept-data-loss", choice().commandFor(own));
    }

    @Test
    void theNodesGiveUpOnlyWhatThePlanShowsUnlessMoreIsAccepted() {
        Candidate snapshot = snapshot(10);
        withoutQuorum(1, 60);
        assertEquals(Optional.of(new RevisionLimit(CLUSTER, 60)), choice().limit(snapshot));

        acceptsLoss = true;
        assertEquals(Optional.empty(), choice().limit(snapshot));
    }

    @Test
    void namedDataDoesNotGiveUpWritesAfterThePlan() {
        Candidate given = snapshot(10).ofGroup("other");
        withoutQuorum(1, 60);

        assertEquals(Optional.empty(), choice().limit(given));
        assertEquals(Optional.of(new RevisionLimit(CLUSTER, 60)), choice().limitWhileLost(given));
    }

    @Test
    void anAcceptedLossDoesNotGiveUpLaterWritesIfEtcdDidNotServeDuringThePlan() {
        acceptsLoss = true;
        Candidate snapshot = snapshot(10);
        Candidate setAside = stored(Kind.DATABASE, 0xc1, 20);
        assertEquals(Optional.empty(), choice().limitWhileLost(setAside));

        Candidate waiting = running(1, new PeerState.HoldsData(CLUSTER, MEMBERS, "3.5.0"), 60);
        assertEquals(Optional.of(new RevisionLimit(CLUSTER, 60)), choice().limitWhileLost(snapshot));

        candidates.remove(waiting);
        nodes.put(1, HANGS);
        candidates.add(Candidate.ownDatabase("member/snap/db", waiting.version()));
        assertEquals(Optional.of(new RevisionLimit(CLUSTER, 60)), choice().limitWhileLost(snapshot));

        replace = true;
        assertEquals(Optional.empty(), choice().limitWhileLost(snapshot));
    }

    @Test
    void theAdviceIsNotOlderThanTheDataOfAnyNode() {
        Candidate snapshot = snapshot(10);
        running(2, new PeerState.HoldsData(CLUSTER, MEMBERS, "3.5.0"), 60);
        assertEquals(
                Advice.latestOn(Samples.instance(2).id()),
                choice().adviceFor(choice().bestBeside(Optional.of(snapshot)).orElseThrow()));

        Candidate own = withoutQuorum(1, 60);
        assertEquals(Optional.of(own), choice().bestBeside(Optional.of(snapshot)));
    }

    @Test
    void aMemberOutsideTheGroupThatGivesNoRevisionMayHaveNewerData() {
        Candidate snapshot = snapshot(10);
        assertTrue(choice().objection(snapshot, new Address("10.0.9.9"), OptionalLong.empty())
                .isPresent());
    }

    @Test
    void replaceGoesBackToTheLatestSnapshotIfTheClusterServes() {
        Candidate snapshot = snapshot(10);
        serving(60);
        replace = true;

        assertRestores(snapshot);
        assertTrue(warnings(snapshot).contains("Later changes that will be lost: this node's own data (revision 60"));
    }

    @Test
    void replaceTakesNoDataThatMayBeCorrupt() {
        Candidate snapshot = snapshot(10);
        PeerState.Serving own = Samples.serving(CLUSTER, A.id(), MEMBERS, Optional.of(A.id()), false, false);
        Candidate doubtful = running(1, own.at(10, new Database(1, 1, false, true)), 60);
        assertTrue(warnings(doubtful).contains("this may be the corrupt copy"));
        replace = true;

        assertRestores(snapshot);
        assertFalse(warnings(snapshot).contains("corrupt"));
    }

    @Test
    void aRunThatWentBackStillDoesAfterItHasStoppedTheCluster() {
        tag = "replacing c2 on i-0000000a replaces c1";

        assertTrue(DataChoice.goesBack(true, true, seen()));
        assertFalse(DataChoice.goesBack(true, false, seen()));
    }

    @Test
    void takesTheDataOfASurvivorOnAnotherNode() {
        snapshot(10);
        withoutQuorum(1, 59);

        assertRestores(withoutQuorum(2, 60));
    }

    private UsersChoice byUsers(Map<Candidate, Integer> versions) {
        return UsersChoice.of(
                choice().latest().orElseThrow(),
                choice(),
                it -> Stream.ofNullable(versions.get(it))
                        .mapToLong(Integer::longValue)
                        .findFirst());
    }

    @Test
    void ofEqualKeysTakesThoseWithTheLatestUsers() {
        Candidate snapshot = snapshot(60);
        Candidate own = withoutQuorum(1, 60);
        Candidate other = withoutQuorum(2, 60);

        assertEquals(new UsersChoice(other, List.of()), byUsers(Map.of(snapshot, 5, own, 7, other, 9)));
        assertEquals(new UsersChoice(snapshot, List.of()), byUsers(Map.of(snapshot, 9, own, 7, other, 9)));
        assertEquals(
                new UsersChoice(snapshot, List.of()),
                byUsers(Map.of(own, 2, other, 2)),
                "no snapshot is fetched without users");
    }

    @Test
    void namesUsersThatAreLaterThanThoseOfAReplayOrCannotBeRead() {
        Candidate replayed = stored(Kind.CHANGES, 0xc1, 60);
        Candidate own = withoutQuorum(1, 59);
        withoutQuorum(2, 59);

        UsersChoice users = byUsers(Map.of(replayed, 5, own, 7));

        assertEquals(replayed, users.data());
        assertTrue(users.warnings().get(0).startsWith("Cannot compare the users and roles of the data on i-0000000b"));
        assertTrue(users.warnings().get(1).endsWith("They are in " + own));
    }

    @Test
    void goingBackAlsoTakesTheUsersBack() {
        Candidate snapshot = snapshot(60);
        serving(60);
        replace = true;

        assertEquals(
                snapshot, byUsers(Map.of(snapshot, 5, candidates.get(1), 7)).data());
    }

    @Test
    void prefersASnapshotToEqualData() {
        Candidate snapshot = snapshot(60);
        withoutQuorum(1, 60);

        assertRestores(snapshot);
    }

    @Test
    void aReplayIsNotMistakenForALaterSnapshotWithTheSameRevisionAndTime() {
        Candidate base = snapshot(9);
        DataVersion later = snapshot(26).version();
        Candidate replayed = base.withChanges(26, Optional.of(later.at()));
        candidates.add(replayed);
        until = Moment.proven(later.at().minusMillis(1), CLUSTER, 26, Set.of(later));

        assertRestores(replayed);
    }

    @Test
    void refusesToLoseNewerDataThatItCannotFetch() {
        Candidate snapshot = snapshot(10);
        running(2, new PeerState.HoldsData(CLUSTER, MEMBERS, "3.5.0"), 60);

        assertRefusesUntilTheLossIsAccepted(snapshot, "run the command on i-0000000b");
    }

    @Test
    void refusesWhileTheEtcdOfAnOldMemberIsStopped() {
        Candidate snapshot = snapshot(10);
        nodes.put(2, STOPPED);

        assertRefusesUntilTheLossIsAccepted(snapshot, "i-0000000b may have newer data");
    }

    @Test
    void anEtcdThatHangsIsToBeRestartedAndNotStarted() {
        Candidate snapshot = snapshot(10);
        nodes.put(2, new PeerState.Silent("timed out", false, true));

        assertRefusesUntilTheLossIsAccepted(snapshot, "restart it:\n  systemctl restart etcd");
    }

    @Test
    void theRefusalHasTheStepForEachNodeThatDoesNotAnswer() {
        Candidate snapshot = snapshot(10);
        nodes.put(2, STOPPED);
        nodes.put(3, new PeerState.Silent("timed out", false, true));

        assertRefusesUntilTheLossIsAccepted(snapshot, "-u etcd-aws\nBring back i-0000000c: etcd hangs there");
    }

    @Test
    void aMemberWithADnsNameAndACustomNameMayBeOnAnyStoppedNode() {
        nodes.put(2, STOPPED);

        assertRestores(onlySnapshotWithMember("i-0000000c", "etcd-3.example"));
        assertRestores(onlySnapshotWithMember("etcd-3", "192.0.2.3"));
        assertRefusesUntilTheLossIsAccepted(
                onlySnapshotWithMember("etcd-3", "etcd-3.example"), "i-0000000b may have newer data");
    }

    private Candidate onlySnapshotWithMember(String name, String host) {
        DataVersion version = new DataVersion(Optional.of(CLUSTER), 10, T0);
        candidates.clear();
        candidates.add(new Candidate(
                "s10", "s10", Kind.SNAPSHOT, version, List.of(new Candidate.KnownMember(name, new Address(host)))));
        return candidates.get(0);
    }

    @Test
    void refusesWhileTheBucketIsDownAndOffersThisNodesData() {
        gaps.add("cannot list the snapshots");

        assertRefusesUntilTheLossIsAccepted(withoutQuorum(1, 60), "cannot list the snapshots");
    }

    @Test
    void neitherWarnsNorWaitsIfAllOldInstancesAreGone() {
        Candidate snapshot = snapshot(10);
        nodes.putAll(Map.of(4, STOPPED, 5, STOPPED));

        assertRestores(snapshot);
        assertEquals("", warnings(snapshot));
        assertFalse(choice().known().mayRecover(snapshot, seen()));

        nodes.put(5, HANGS);
        assertTrue(choice().known().mayRecover(snapshot, seen()));
    }

    @Test
    void theStateBeforeARestoreIsNeverTheLatestOfALaterOne() {
        Candidate wanted = snapshot(10);
        stored(Kind.BEFORE_RESTORE, 0xc1, 60);
        tag = "restoring c2 on i-0000000a replaces c1";
        assertRestores(wanted);
        tag = "c2 replaces c1";
        assertEquals(Optional.of(wanted), choice().latest());

        tag = "c1";
        serving(60);
        replace = true;
        assertRestores(wanted);
    }

    @Test
    void theStateBeforeACancelledRestoreCountsIfItsClusterIsLost() {
        snapshot(10);

        assertRestores(stored(Kind.BEFORE_RESTORE, 0xc1, 60));
    }

    @Test
    void theStateBeforeARestoreIsTheLatestIfTheRestoringNodeIsGone() {
        snapshot(10);
        tag = "replacing c2 on i-0000000f replaces c1";

        assertRestores(stored(Kind.BEFORE_RESTORE, 0xc1, 60));
    }

    @ParameterizedTest
    @CsvSource({"20, 20", "12, 15"})
    void afterADamagedSnapshotTheDataThatLeadsFurthestIsOffered(long recorded, long offered) {
        snapshot(10);
        withoutQuorum(1, 15);
        Candidate damaged = snapshot(30);

        Optional<Candidate> next = choice().nextAfter(damaged, it -> it.withChanges(recorded, Optional.empty()));

        assertEquals(offered, next.orElseThrow().version().revision());
    }

    @Test
    void theDataOfANodeIsOfferedIfTheOnlySnapshotBeforeAMomentIsDamaged() {
        Candidate damaged = snapshot(10);
        Candidate own = withoutQuorum(1, 15);

        until = Moment.atRevision(15);
        assertEquals(Optional.of(own), choice().nextAfter(damaged, it -> it));
        until = Moment.atRevision(14);
        assertEquals(Optional.empty(), choice().nextAfter(damaged, it -> it));
    }

    @Test
    void namesTheSnapshotOfTheClusterBeforeTheGroupWasCreatedAgain() {
        stored(Kind.SNAPSHOT, 0xc0, 500);
        Candidate empty = snapshot(1);
        serving(1);
        replace = true;

        assertTrue(warnings(empty).contains("run: etcd-aws snapshot restore s500 --replace"), warnings(empty));
    }

    @Test
    void refusesToChooseBetweenASuspectSnapshotAndAnOlderOne() {
        Candidate good = snapshot(10);
        stored(Kind.SUSPECT, 0xc1, 20);
        assertRefusesUntilTheLossIsAccepted(good, "To restore it nevertheless, run: etcd-aws snapshot restore s20");
        assertTrue(DataChoice.suspectOfAnotherGroup(candidates, good, Moment.LATEST)
                .isPresent());
    }

    @Test
    void goesBackBeyondASuspectSnapshotAndSaysSo() {
        Candidate good = snapshot(10);
        Candidate suspect = stored(Kind.SUSPECT, 0xc1, 20);
        serving(60);
        replace = true;
        assertRestores(good);
        assertTrue(warnings(good).contains("Skipping a later snapshot: s20"), warnings(good));
        assertTrue(warnings(suspect).contains("This snapshot is suspect"), warnings(suspect));
    }

    @Test
    void namesASuspectSnapshotOnlyIfNoGoodOneIsLater() {
        stored(Kind.SUSPECT, 0xc1, 20);
        assertEquals(Optional.empty(), choice().latest());
        assertTrue(choice().whyNoneIsUsable().orElseThrow().endsWith("etcd-aws snapshot restore s20"));
        Candidate good = snapshot(30);
        assertRestores(good);
        assertEquals("", warnings(good));
    }

    @Test
    void refusesAReplacedClusterIfTheSnapshotsOfTheTaggedOneAreMissing() {
        Candidate earlier = snapshot(10);
        tag = "c2 replaces c1";

        assertRefusesUntilTheLossIsAccepted(earlier, "the group's tag names the later cluster c2");
        assertTrue(warnings(earlier).contains("later cluster c2"), warnings(earlier));
    }

    @ParameterizedTest
    @CsvSource({"c2 replaces c1", "forming c2 replaces c1", "restoring c3 on i-0000000a replaces c2 c1", "c9"})
    void refusesAnEarlierClusterIfALaterOneHasLeftOnlyChanges(String text) {
        Candidate earlier = snapshot(10);
        tag = text;
        firstChanges.add(new DataVersion(Optional.of(new ClusterId(0xc2)), 900, T0));

        assertRefusesUntilTheLossIsAccepted(earlier, "the store has changes of the later cluster c2");
    }

    @ParameterizedTest
    @CsvSource({
        "forming c2 replaces c1, true",
        "restoring c3 on i-0000000a replaces c2 c1, false",
        "c2, true",
        "restoring c2 on i-0000000a replaces c1, false",
        "new replaces c1, false",
        "c1 replaces c0, false"
    })
    void goesOnIfALaterClusterMayNeverHaveHadData(String text, boolean warns) {
        Candidate earlier = snapshot(10);
        tag = text;
        firstChanges.add(new DataVersion(Optional.of(new ClusterId(0xc0)), 900, T0.minusSeconds(500)));

        assertRestores(earlier);
        assertEquals(warns, warnings(earlier).contains("later cluster"), warnings(earlier));
    }

    @Test
    void goesBackToAMomentBeforeTheClusterWhoseSnapshotsAreMissing() {
        Candidate earlier = snapshot(10);
        tag = "c2 replaces c1";
        firstChanges.add(new DataVersion(Optional.of(new ClusterId(0xc2)), 900, T0.minusSeconds(20)));

        until = Moment.atRevision(899);
        assertRestores(earlier);
        until = Moment.atRevision(900);
        assertRefusesUntilTheLossIsAccepted(earlier, "later cluster c2");
    }

    @Test
    void needsNoSnapshotOfTheTaggedClusterIfThisNodeHasItsData() {
        Candidate earlier = stored(Kind.SNAPSHOT, 0xc0, 10);
        tag = "c1 replaces c0";
        firstChanges.add(new DataVersion(Optional.of(CLUSTER), 11, T0));
        assertRestores(withoutQuorum(1, 60));

        serving(60);
        replace = true;
        assertRestores(earlier);
        assertTrue(warnings(earlier).contains("later cluster c1"), warnings(earlier));
    }

    @Test
    void refusesToLoseTheNewerDataOfAMemberThatAwsDoesNotList() {
        Candidate planned = withoutQuorum(1, 60);
        Address outside = new Address("10.0.9.9");

        assertEquals(Optional.empty(), choice().objection(planned, outside, OptionalLong.of(60)));
        assertTrue(choice().objection(planned, outside, OptionalLong.of(61))
                .orElseThrow()
                .contains("at 10.0.9.9 (revision 61)"));
        acceptsLoss = true;
        assertEquals(Optional.empty(), choice().objection(planned, outside, OptionalLong.of(61)));
    }

    @Test
    void noticesChangesAfterThePlan() {
        Candidate planned = withoutQuorum(1, 60);
        DataChoice choice = choice();

        assertEquals(Optional.empty(), choice.overtaking(planned, () -> List.of(planned)));
        assertEquals(Optional.of(planned.at(61)), choice.overtaking(planned, () -> List.of(planned.at(61))));
    }

    @ParameterizedTest
    @CsvSource({"c0, false", "c9, false", "c1, true", "c2, true"})
    void snapshotsThatCannotBeListedBlockOnlyIfTheirClusterMayBeLater(String cluster, boolean blocks) {
        tag = "restoring c3 on i-0000000a replaces c2 c1 c0";
        Candidate snapshot = snapshot(5);
        unlisted.put(ClusterId.parseHex(cluster), "has no permission");

        assertEquals(blocks, choice().objection(snapshot).isPresent());
        assertEquals(
                "Skipping the snapshots of cluster " + cluster + ", because etcd-aws has no permission",
                choice().warnings(snapshot).get(0));
    }
}
