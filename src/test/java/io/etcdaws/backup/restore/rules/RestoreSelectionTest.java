package io.etcdaws.backup.restore.rules;

import static io.etcdaws.Samples.A;
import static io.etcdaws.Samples.B;
import static io.etcdaws.Samples.C;
import static io.etcdaws.Samples.CLUSTER;
import static io.etcdaws.Samples.M0;
import static io.etcdaws.Samples.T0;
import static io.etcdaws.Samples.date;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.Samples;
import io.etcdaws.backup.restore.Advised;
import io.etcdaws.backup.restore.rules.RestoreCandidate.Kind;
import io.etcdaws.backup.rules.DataStateVersion;
import io.etcdaws.backup.rules.TimeProof;
import io.etcdaws.model.ClusterTag;
import io.etcdaws.model.DataDirectory;
import io.etcdaws.model.Observation;
import io.etcdaws.model.PeerState;
import io.etcdaws.model.ScalingGroup;
import io.etcdaws.model.advice.Fix;
import io.etcdaws.model.advice.Problem;
import io.etcdaws.model.aws.Instance;
import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.model.etcd.DatabaseStatus;
import io.etcdaws.model.etcd.HostAddress;
import io.etcdaws.model.etcd.LogPosition;
import io.etcdaws.model.etcd.Member;
import io.etcdaws.model.etcd.MemberId;
import io.etcdaws.model.tag.LastAgreement;
import io.etcdaws.model.tag.ReplaceableRevisionLimit;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The cluster had the members A, B and C. This node is A. Unless a test says otherwise, only the instances that it names exist. */
class RestoreSelectionTest {
    private static final List<Member> MEMBERS = List.of(A, B, C);
    private static final PeerState STOPPED = new PeerState.NotServing();
    private static final PeerState HANGS = new PeerState.Silent("timed out");

    private final List<RestoreCandidate> candidates = new ArrayList<>();
    private final List<InventoryEntry> findings = new ArrayList<>();
    private final Map<Integer, PeerState> nodes = new TreeMap<>(Map.of(1, STOPPED));

    private PointInTime until = PointInTime.LATEST;
    private String tag = "c1";
    private Optional<RestoreCandidate> named = Optional.empty();
    private Optional<LastAgreement> agreement = Optional.empty();
    private boolean replace;
    private boolean acceptsLoss;

    private Observation seen() {
        List<Instance> instances =
                nodes.keySet().stream().map(Samples::instance).toList();
        Map<HostAddress, PeerState> peers = new HashMap<>();
        nodes.forEach((number, state) -> peers.put(Samples.address(number), state));
        ScalingGroup group = new ScalingGroup("etcd", instances.size(), instances, Optional.of(ClusterTag.parse(tag)));
        Observation seen = Samples.observation(M0, Samples.SELF, group, DataDirectory.EMPTY, peers);
        return agreement.map(seen::with).orElse(seen);
    }

    private RestoreSelection choice() {
        RestoreRequest call = RestoreRequest.of(
                        named.map(RestoreCandidate::name).orElse("latest"))
                .at(until)
                .with(RestoreOption.REPLACE, replace)
                .with(RestoreOption.ACCEPT_LOSS, acceptsLoss);
        RestoreInventory inventory = new RestoreInventory(
                        Optional.of("s3://bucket/etcd/"), Optional.of(seen()), List.copyOf(candidates))
                .with(findings);
        RestoreConsent consent = RestoreConsent.in(seen(), call, false);
        return RestoreSelection.of(
                named.isPresent() ? new RestoreIntent.Named(named.get(), consent) : RestoreIntent.of(until, consent),
                inventory);
    }

    private Optional<RestoreCandidate> chosen() {
        return choice().chosen().map(RestoreSelection.Ranked::data);
    }

    private Problem refusal() {
        return choice().refusal().orElseThrow().problem();
    }

    private List<String> advice() {
        return Advised.allIn(refusal()).stream()
                .map(it -> it.request().commandLine().line().replace("etcd-aws snapshot restore ", ""))
                .toList();
    }

    private RestoreCandidate continued(RestoreCandidate snapshot, long revision, Instant at) {
        findings.add(new InventoryEntry.Continuation(
                snapshot, revision, Optional.of(at), Optional.empty(), false, List.of()));
        return snapshot.withChanges(revision, Optional.of(at));
    }

    private void damage(RestoreCandidate data) {
        findings.add(new InventoryEntry.Flaw(
                data.name(), InventoryEntry.Flaw.Kind.DAMAGED, Problem.of(data.name() + " is damaged")));
    }

    private void recorded(long cluster, long revision, Instant at) {
        findings.add(
                new InventoryEntry.Recorded(new DataStateVersion(Optional.of(new ClusterId(cluster)), revision, at)));
    }

    private RestoreCandidate stored(Kind kind, long cluster, long revision) {
        DataStateVersion version = new DataStateVersion(
                Optional.of(new ClusterId(cluster)), revision, T0.minusSeconds(100 - candidates.size()));
        List<RestoreCandidate.KnownMember> members =
                MEMBERS.stream().map(RestoreCandidate.KnownMember::of).toList();
        candidates.add(new RestoreCandidate("s" + revision, "s" + revision, kind, version, members));
        return candidates.getLast();
    }

    private RestoreCandidate snapshot(long revision) {
        return stored(Kind.SNAPSHOT, 0xc1, revision);
    }

    private RestoreCandidate running(int number, PeerState.MemberWithData state, long revision) {
        nodes.put(number, state);
        candidates.add(RestoreCandidate.running(
                Samples.instance(number).id(), state, revision, date(seen().now()), seen(), false));
        return candidates.getLast();
    }

    private RestoreCandidate withoutQuorum(int number, long revision) {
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

    @ParameterizedTest
    @CsvSource({"1, true, DATABASE", "2, true, OUT_OF_REACH", "2, false, RUNNING_MEMBER"})
    void withoutQuorumAMemberSendsNoSnapshotToANodeThatMustLogIn(int number, boolean logsIn, Kind kind) {
        withoutQuorum(number, 100);
        PeerState.Serving member =
                Samples.serving(CLUSTER, new MemberId(number), MEMBERS, Optional.empty(), false, false);
        assertEquals(
                kind,
                RestoreCandidate.running(Samples.instance(number).id(), member, 100, date(seen().now()), seen(), logsIn)
                        .kind());
    }

    private void assertRestores(RestoreCandidate expected) {
        assertEquals(Optional.empty(), choice().refusal());
        assertEquals(Optional.of(expected), chosen());
    }

    private void assertRefusesUntilTheLossIsAccepted(RestoreCandidate next, String why) {
        String objection = refusal().toString();
        assertTrue(objection.contains(why), objection);
        assertEquals(
                "etcd-aws snapshot restore " + next.name(),
                choice().requestFor(next).commandLine().line().split(" --", -1)[0]);
        acceptsLoss = true;
        assertRestores(next);
    }

    private String warnings(RestoreCandidate chosen) {
        return String.join(
                "\n",
                choice().losses(chosen, Optional.empty()).stream()
                        .map(DataLoss::line)
                        .toList());
    }

    @Test
    void aClusterWithoutWritesIsNewerThanASnapshotOnlyIfTheTagNamesIt() {
        RestoreCandidate snapshot = stored(Kind.SNAPSHOT, 0xc2, 10);
        RestoreCandidate empty = withoutQuorum(1, 1);
        assertEquals(Optional.of(empty), chosen());

        tag = "c3";
        assertEquals(Optional.of(snapshot), chosen());
        assertTrue(warnings(empty).contains("will be lost: s10"));
    }

    @Test
    void theEmptyDatabaseOfAMemberThatHasNotServedProvesNoEmptyCluster() {
        RestoreCandidate snapshot = stored(Kind.SNAPSHOT, 0xc2, 10);
        candidates.add(RestoreCandidate.ownDatabase("db", new DataStateVersion(Optional.of(CLUSTER), 1, T0)));
        tag = "c1 replaces c2";

        assertRefusesUntilTheLossIsAccepted(snapshot, "the group's tag names the later cluster c1");
    }

    @Test
    void theSnapshotOfAnEmptyClusterIsNewerThanTheDataThatItHasReplaced() {
        stored(Kind.SNAPSHOT, 0xc2, 10);
        RestoreCandidate empty = snapshot(1);
        candidates.add(RestoreCandidate.ownDatabase("db", new DataStateVersion(Optional.of(CLUSTER), 1, T0)));
        tag = "c1 replaces c2";

        assertRestores(empty);
    }

    @Test
    void replaceTakesTheNewestDataIfTheOtherNodesHang() {
        snapshot(10);
        RestoreCandidate own = withoutQuorum(1, 60);
        nodes.putAll(Map.of(2, HANGS, 3, HANGS));
        replace = true;

        assertRestores(own);
    }

    @Test
    void theAdviceForNodesThatHangCannotReplaceThemOnceTheyServe() {
        snapshot(10);
        RestoreCandidate own = withoutQuorum(1, 60);
        nodes.putAll(Map.of(2, HANGS, 3, HANGS));

        assertEquals(
                "etcd-aws snapshot restore i-0000000a --accept-data-loss",
                choice().requestFor(own).commandLine().line());
        replace = true;
        assertEquals(
                "etcd-aws snapshot restore i-0000000a --accept-data-loss",
                choice().requestFor(own).commandLine().line());
    }

    @Test
    void onlyReplaceGivesUpMoreThanThePlanShows() {
        RestoreCandidate snapshot = snapshot(10);
        withoutQuorum(1, 60);
        nodes.put(2, STOPPED);
        acceptsLoss = true;
        assertEquals(Optional.of(new ReplaceableRevisionLimit(CLUSTER, 60)), choice().limit(snapshot));
        assertEquals(Optional.of(new ReplaceableRevisionLimit(CLUSTER, 60)), choice().limit(snapshot.ofGroup("other")));

        replace = true;
        assertEquals(Optional.empty(), choice().limit(snapshot));
    }

    @Test
    void theTagDoesNotNameASuspectSnapshotByItsRevisionWhichMeansOtherData() {
        RestoreCandidate suspect = stored(Kind.SUSPECT, 0xc1, 20);

        assertEquals(Optional.empty(), choice().wanted(suspect));
    }

    @Test
    void theLimitIsOnTheTaggedClusterEvenIfNothingOfItWasFound() {
        tag = "c2 replaces c1";

        RestoreCandidate earlier = snapshot(10);
        assertEquals(Optional.of(new ReplaceableRevisionLimit(new ClusterId(0xc2), 1)), choice().limit(earlier));
    }

    @Test
    void theAdviceIsNotOlderThanTheDataOfAnyNode() {
        snapshot(10);
        running(2, new PeerState.HoldsData(CLUSTER, MEMBERS, "3.5.0"), 60);
        assertEquals(
                List.of(new Advised(
                        RestoreRequest.LATEST, Optional.of(Samples.instance(2).id()))),
                Advised.allIn(refusal()));

        RestoreCandidate own = withoutQuorum(1, 60);
        assertEquals(Optional.of(own), choice().best());
    }

    @Test
    void aMemberOutsideTheGroupThatGivesNoRevisionMayHaveNewerData() {
        RestoreCandidate snapshot = snapshot(10);
        findings.add(new InventoryEntry.Outsider(CLUSTER, new HostAddress("10.0.9.9"), OptionalLong.empty()));

        assertRefusesUntilTheLossIsAccepted(snapshot, "newer data may exist at 10.0.9.9");
    }

    @Test
    void latestMeansTheNewestDataEvenWithReplaceInAClusterThatServes() {
        RestoreCandidate snapshot = snapshot(10);
        serving(60);
        replace = true;
        assertEquals(60, chosen().orElseThrow().version().revision());

        named = Optional.of(snapshot);

        assertRestores(snapshot);
        assertTrue(warnings(snapshot).contains("Later changes that will be lost: revisions 11 to 60, until "));
    }

    @Test
    void thePlanForDataThatMayBeCorruptAdvisesTheLastSnapshotByItsName() {
        RestoreCandidate snapshot = snapshot(10);
        PeerState.Serving own = Samples.serving(CLUSTER, A.id(), MEMBERS, Optional.of(A.id()), false, false);
        RestoreCandidate doubtful = running(1, own.at(10, new DatabaseStatus(1, 1, false, true)), 60);
        assertTrue(warnings(doubtful).contains("this may be the corrupt copy"));
        assertTrue(warnings(doubtful).contains("restore s10 --replace"), warnings(doubtful));
        replace = true;
        named = Optional.of(snapshot);

        assertRestores(snapshot);
        assertFalse(warnings(snapshot).contains("corrupt"));
    }

    @ParameterizedTest
    @CsvSource({"50, own, false", "52, snapshot, true", "53, snapshot, false"})
    void theLogOfAKilledEtcdCountsUnlessOtherDataIsKnownToBeLater(long ofSnapshot, String taken, boolean isRefused) {
        RestoreCandidate snapshot = snapshot(ofSnapshot);
        RestoreCandidate own = RestoreCandidate.ownDatabase("/db", new DataStateVersion(Optional.of(CLUSTER), 50, T0));
        candidates.add(own);
        findings.add(new InventoryEntry.LogTail(own, 3, new LogPosition(2, 70)));

        assertEquals(Optional.of(taken.equals("own") ? own : snapshot), chosen());
        assertEquals(isRefused, choice().refusal().isPresent());
        assertEquals(
                Optional.of(new LogPosition(2, 70)),
                choice().limit(chosen().orElseThrow()).flatMap(ReplaceableRevisionLimit::log));
    }

    @Test
    void noLogHoldsARestoreOfOlderDataBack() {
        RestoreCandidate snapshot = snapshot(10);
        named = Optional.of(snapshot);

        assertEquals(
                Optional.of(ReplaceableRevisionLimit.ANY_LOG),
                choice().limit(snapshot).flatMap(ReplaceableRevisionLimit::log));
    }

    @ParameterizedTest
    @CsvSource({
        "c1 1.1 disputed=2 1 2 3, false, true",
        "c1 1.1 disputed=2 1 2 3, true, false",
        "c1 1.2 1 2 3, false, false",
        "c0 1.1 disputed=2 1 2 3, false, false"
    })
    void theLatestDataOfAnOpenDisputeNeedsConsent(String record, boolean isNamed, boolean isRefused) {
        named = Optional.of(snapshot(10)).filter(_ -> isNamed);
        agreement = LastAgreement.parse(record);

        assertEquals(
                isRefused,
                choice().refusal()
                        .filter(it -> it.toString().contains("may have wrong values"))
                        .isPresent());
    }

    @ParameterizedTest
    @ValueSource(longs = {40, 50, 60})
    void aBrokenLogMayHaveHadLaterWritesThanAnyData(long ofSnapshot) {
        snapshot(ofSnapshot);
        RestoreCandidate own = RestoreCandidate.ownDatabase("/db", new DataStateVersion(Optional.of(CLUSTER), 50, T0));
        candidates.add(own);
        assertEquals(Optional.empty(), choice().refusal());

        findings.add(new InventoryEntry.BrokenLog(own));

        assertTrue(
                refusal().toString().contains("is cut off or damaged"),
                refusal().toString());
    }

    @ParameterizedTest
    @CsvSource({"40, true", "60, false"})
    void aBrokenLogThatWasSetAsideOnlyCountsIfItsDataIsUsed(long ofSnapshot, boolean isRefused) {
        snapshot(ofSnapshot);
        DataStateVersion version = new DataStateVersion(Optional.of(CLUSTER), 50, T0);
        RestoreCandidate old =
                new RestoreCandidate("/old/db", "old data", RestoreCandidate.Kind.DATABASE, version, List.of());
        candidates.add(old);
        findings.add(new InventoryEntry.BrokenLog(old));

        assertEquals(isRefused, choice().refusal().isPresent());
    }

    @Test
    void onlyAStoppedEtcdIsAdvisedToApplyItsLog() {
        snapshot(52);
        RestoreCandidate own = RestoreCandidate.ownDatabase("/db", new DataStateVersion(Optional.of(CLUSTER), 50, T0));
        candidates.add(own);
        findings.add(new InventoryEntry.LogTail(own, 3, new LogPosition(2, 70)));
        assertTrue(
                refusal().toString().contains("let etcd start first"), refusal().toString());

        candidates.remove(own);
        findings.set(0, new InventoryEntry.LogTail(withoutQuorum(1, 50), 3, new LogPosition(2, 70)));
        assertTrue(
                refusal().toString().contains("may have later writes"),
                refusal().toString());
        assertFalse(
                refusal().toString().contains("let etcd start first"), refusal().toString());
    }

    @Test
    void takesTheDataOfASurvivorOnAnotherNode() {
        snapshot(10);
        withoutQuorum(1, 59);

        assertRestores(withoutQuorum(2, 60));
    }

    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "LOG_OF_CLUSTER")
    void aFileThatMayLackTheWritesBesideItNeedsConsent(InventoryEntry.Beside.What what) {
        named = Optional.of(
                new RestoreCandidate("db", "db", Kind.GIVEN, new DataStateVersion(Optional.empty(), 0, T0), List.of()));
        findings.add(new InventoryEntry.Beside(InventoryEntry.Beside.What.LOG_OF_CLUSTER, "a1"));
        assertEquals(Optional.empty(), choice().refusal());

        findings.add(new InventoryEntry.Beside(what, "9"));

        assertEquals(List.of("db --accept-data-loss"), advice());
        acceptsLoss = true;
        assertEquals(Optional.empty(), choice().refusal());
    }

    private AuthChangeRanking byUsers(Map<RestoreCandidate, Integer> versions) {
        return AuthChangeRanking.of(
                chosen().orElseThrow(),
                choice(),
                it -> Stream.ofNullable(versions.get(it))
                        .mapToLong(Integer::longValue)
                        .findFirst());
    }

    @Test
    void ofEqualKeysTakesThoseWithTheLatestUsers() {
        RestoreCandidate snapshot = snapshot(60);
        RestoreCandidate own = withoutQuorum(1, 60);
        RestoreCandidate other = withoutQuorum(2, 60);

        assertEquals(new AuthChangeRanking(other, List.of()), byUsers(Map.of(snapshot, 5, own, 7, other, 9)));
        assertEquals(new AuthChangeRanking(snapshot, List.of()), byUsers(Map.of(snapshot, 9, own, 7, other, 9)));
        assertEquals(
                new AuthChangeRanking(snapshot, List.of()),
                byUsers(Map.of(own, 2, other, 2)),
                "no snapshot is fetched without users");
    }

    @Test
    void namesUsersThatAreLaterThanThoseOfAReplayOrCannotBeRead() {
        RestoreCandidate replayed = continued(snapshot(10), 60, T0);
        RestoreCandidate own = withoutQuorum(1, 59);
        withoutQuorum(2, 59);

        AuthChangeRanking users = byUsers(Map.of(replayed, 5, own, 7));

        assertEquals(replayed, users.data());
        assertTrue(users.warnings()
                .get(0)
                .text()
                .startsWith("Cannot compare the users and roles of the data on i-0000000b"));
        assertTrue(users.warnings().get(1).text().endsWith("They are in " + own));
    }

    @Test
    void laterUsersDoNotChangeWhichDataANameMeans() {
        RestoreCandidate snapshot = snapshot(60);
        serving(60);
        replace = true;
        named = Optional.of(snapshot);

        assertEquals(
                snapshot, byUsers(Map.of(snapshot, 5, candidates.get(1), 7)).data());
    }

    @Test
    void laterUsersInADamagedSnapshotAreALoss() {
        RestoreCandidate earlier = snapshot(10);
        RestoreCandidate damaged = snapshot(50);
        damage(damaged);
        RestoreCandidate replayed = continued(earlier, 60, T0);

        assertEquals(List.of(), byUsers(Map.of(replayed, 5, damaged, 5)).warnings());
        List<DataLoss> losses = byUsers(Map.of(replayed, 5, damaged, 7)).warnings();
        assertTrue(choice().refusalOf(losses, replayed).isPresent());
        acceptsLoss = true;
        assertEquals(Optional.empty(), choice().refusalOf(losses, replayed));
    }

    @Test
    void theNewestStateIsOnANodeUnlessItIsBehindOrDiffers() {
        RestoreCandidate snapshot = snapshot(60);
        withoutQuorum(1, 59);
        assertEquals(Optional.of(snapshot), NewestStateRules.newest(choice()));

        RestoreCandidate equal = withoutQuorum(2, 60);
        assertEquals(Optional.of(equal), NewestStateRules.newest(choice()));

        findings.add(InventoryEntry.Distrust.memberDiffers(equal.name()));
        assertEquals(Optional.of(snapshot), NewestStateRules.newest(choice()));
    }

    @ParameterizedTest
    @CsvSource({"5000000000, true", "70, false"})
    void aRestoredClusterContinuesTheHistoryOfTheDataAndAnEmptyOneDoesNot(long revision, boolean continues) {
        tag = "c2 replaces c1";
        RestoreCandidate data = snapshot(60);
        stored(Kind.SNAPSHOT, 0xc2, revision);

        assertEquals(
                Optional.of(continues ? PointInTime.LATEST : PointInTime.endOf(CLUSTER)),
                new NewestStateRules(data).endIn(choice().inventory(), List.of(), true));
    }

    @Test
    void aFileIsForeignUnlessItListsAKnownMember() {
        RestoreCandidate snapshot = snapshot(60);
        NewestStateRules file = new NewestStateRules(new RestoreCandidate(
                "file", "file", Kind.GIVEN, new DataStateVersion(Optional.empty(), 5, T0), List.of()));
        RestoreCandidate.KnownMember stranger = new RestoreCandidate.KnownMember("default", Samples.address(1));

        assertEquals(Optional.empty(), file.endIn(choice().inventory(), List.of(stranger), true));
        assertEquals(Optional.of(PointInTime.LATEST), file.endIn(choice().inventory(), snapshot.members(), true));
    }

    @Test
    void prefersASnapshotToEqualData() {
        RestoreCandidate snapshot = snapshot(60);
        withoutQuorum(1, 60);

        assertRestores(snapshot);
    }

    @Test
    void aReplayIsNotMistakenForALaterSnapshotWithTheSameRevisionAndTime() {
        RestoreCandidate base = snapshot(9);
        DataStateVersion later = snapshot(26).version();
        RestoreCandidate replayed = continued(base, 26, later.at());
        until = PointInTime.proven(
                new TimeProof(later.at().minusMillis(1), 26, Optional.empty(), 26), CLUSTER, Set.of(later));

        assertRestores(replayed);
    }

    @Test
    void refusesToLoseNewerDataThatItCannotFetch() {
        RestoreCandidate snapshot = snapshot(10);
        running(2, new PeerState.HoldsData(CLUSTER, MEMBERS, "3.5.0"), 60);

        assertRefusesUntilTheLossIsAccepted(snapshot, "Run on i-0000000b");
    }

    @Test
    void refusesWhileTheEtcdOfAnOldMemberIsStopped() {
        RestoreCandidate snapshot = snapshot(10);
        nodes.put(2, STOPPED);

        assertRefusesUntilTheLossIsAccepted(snapshot, "data on i-0000000b, which may have later changes");
    }

    @Test
    void anEtcdThatHangsIsToBeRestartedAndNotStarted() {
        RestoreCandidate snapshot = snapshot(10);
        nodes.put(2, new PeerState.Silent("timed out", false, true));

        assertRefusesUntilTheLossIsAccepted(snapshot, "Run on i-0000000b:\n  systemctl restart etcd");
    }

    @Test
    void theRefusalHasTheStepForEachNodeThatDoesNotAnswer() {
        RestoreCandidate snapshot = snapshot(10);
        nodes.put(2, STOPPED);
        nodes.put(3, new PeerState.Silent("timed out", false, true));

        assertRefusesUntilTheLossIsAccepted(snapshot, "systemctl start etcd\nBring back i-0000000c: etcd hangs there");
    }

    @Test
    void aMemberWithADnsNameAndACustomNameMayBeOnAnyStoppedNode() {
        nodes.put(2, STOPPED);

        assertRestores(onlySnapshotWithMember("i-0000000c", "etcd-3.example"));
        assertRestores(onlySnapshotWithMember("etcd-3", "192.0.2.3"));
        assertRefusesUntilTheLossIsAccepted(
                onlySnapshotWithMember("etcd-3", "etcd-3.example"), "data on i-0000000b, which may have later changes");
    }

    private RestoreCandidate onlySnapshotWithMember(String name, String host) {
        DataStateVersion version = new DataStateVersion(Optional.of(CLUSTER), 10, T0);
        candidates.clear();
        candidates.add(new RestoreCandidate(
                "s10",
                "s10",
                Kind.SNAPSHOT,
                version,
                List.of(new RestoreCandidate.KnownMember(name, new HostAddress(host)))));
        return candidates.get(0);
    }

    @Test
    void refusesWhileTheBucketIsDownAndOffersThisNodesData() {
        findings.add(new InventoryEntry.Unexamined("cannot list the snapshots"));

        assertRefusesUntilTheLossIsAccepted(withoutQuorum(1, 60), "cannot list the snapshots");
    }

    @Test
    void neitherWarnsNorWaitsIfAllOldInstancesAreGone() {
        RestoreCandidate snapshot = snapshot(10);
        nodes.putAll(Map.of(4, STOPPED, 5, STOPPED));

        assertRestores(snapshot);
        assertEquals("", warnings(snapshot));
        assertFalse(choice().mayRecover(snapshot, seen()));

        nodes.put(5, HANGS);
        assertTrue(choice().mayRecover(snapshot, seen()));
    }

    @Test
    void waitsForTheOldClusterUnlessEc2ReportsMostOfItsInstancesAsTerminated() {
        RestoreCandidate own = withoutQuorum(1, 60);
        assertTrue(choice().mayRecover(own, seen()));

        findings.add(new InventoryEntry.Terminated(new ClusterId(0xc0)));
        assertTrue(choice().mayRecover(own, seen()), "that is an earlier cluster");

        findings.add(new InventoryEntry.Terminated(CLUSTER));
        assertFalse(choice().mayRecover(own, seen()));

        nodes.put(5, HANGS);
        assertTrue(choice().mayRecover(own, seen()), "a later member list may have this instance");
    }

    @Test
    void onlyLaterDataOnANodeOutdatesTheMembersOfASnapshot() {
        RestoreCandidate earlier = snapshot(10);
        RestoreCandidate same = snapshot(60);
        assertFalse(choice().inventory().hasLaterMembersThan(earlier));

        withoutQuorum(1, 60);
        assertTrue(choice().inventory().hasLaterMembersThan(earlier));
        assertFalse(choice().inventory().hasLaterMembersThan(same), "a change of the members makes no revision");
    }

    @Test
    void doesNotWaitForAnOldClusterInANewGroup() {
        RestoreCandidate file = new RestoreCandidate(
                "file", "file", Kind.GIVEN, new DataStateVersion(Optional.empty(), 5, T0), List.of());
        nodes.putAll(Map.of(2, STOPPED, 3, STOPPED));
        assertTrue(choice().mayRecover(file, seen()));

        Observation untagged = Samples.observation(
                M0,
                Samples.SELF,
                Samples.group(Samples.instance(1), Samples.instance(2), Samples.instance(3)),
                DataDirectory.EMPTY,
                seen().peers());
        assertFalse(choice().mayRecover(file, untagged));

        snapshot(10);
        assertTrue(choice().mayRecover(file, untagged), "the backup shows that the group has had a cluster");
    }

    @Test
    void theStateBeforeARestoreIsNeverTheLatestOfALaterOne() {
        RestoreCandidate wanted = snapshot(10);
        stored(Kind.BEFORE_RESTORE, 0xc1, 60);
        tag = "restoring c2 on i-0000000a replaces c1";
        assertRestores(wanted);
        tag = "c2 replaces c1";
        assertEquals(Optional.of(wanted), chosen());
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
        continued(snapshot(10), recorded, T0);
        withoutQuorum(1, 15);
        damage(snapshot(30));

        assertEquals(
                offered,
                choice().refusal()
                        .orElseThrow()
                        .offered()
                        .orElseThrow()
                        .version()
                        .revision());
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void afterAFailedReadTheFirstStepIsToTryAgainAndNotToTakeOlderData(boolean ofChanges) {
        RestoreCandidate snapshot = snapshot(20);
        if (ofChanges) {
            findings.add(new InventoryEntry.Continuation(
                    snapshot, 20, Optional.empty(), Optional.of("timed out"), true, List.of()));
        } else {
            String replay = continued(snapshot, 30, T0).name();
            findings.add(new InventoryEntry.Flaw(replay, InventoryEntry.Flaw.Kind.FAILED, Problem.of("timed out")));
        }

        assertTrue(refusal().toString().contains("run this command again. Or restore s20"), refusal()::toString);
    }

    @Test
    void theDataOfANodeIsOfferedIfTheOnlySnapshotBeforeAMomentIsDamaged() {
        damage(snapshot(10));
        RestoreCandidate own = withoutQuorum(1, 15);

        until = PointInTime.atRevision(15);
        assertEquals(Optional.of(own), choice().refusal().orElseThrow().offered());
        until = PointInTime.atRevision(14);
        assertEquals(Optional.empty(), choice().refusal().orElseThrow().offered());
    }

    @Test
    void namesTheSnapshotOfTheClusterBeforeTheGroupWasCreatedAgain() {
        stored(Kind.SNAPSHOT, 0xc0, 500);
        RestoreCandidate empty = snapshot(1);
        serving(1);
        replace = true;

        assertEquals(Optional.of(new ClusterId(0xc0)), choice().forgottenCluster(empty));
    }

    @Test
    void refusesToChooseBetweenASuspectSnapshotAndAnOlderOne() {
        RestoreCandidate good = snapshot(10);
        stored(Kind.SUSPECT, 0xc1, 20);
        assertRefusesUntilTheLossIsAccepted(good, "the later snapshot s20");
    }

    @Test
    void goesBackBeyondASuspectSnapshotAndSaysSo() {
        RestoreCandidate good = snapshot(10);
        RestoreCandidate suspect = stored(Kind.SUSPECT, 0xc1, 20);
        serving(60);
        replace = true;
        named = Optional.of(good);
        assertRestores(good);
        assertTrue(warnings(good).contains("The later snapshot s20"), warnings(good));
        assertTrue(warnings(suspect).contains("This snapshot is suspect"), warnings(suspect));
    }

    @Test
    void namesASuspectSnapshotOnlyIfNoGoodOneIsLater() {
        stored(Kind.SUSPECT, 0xc1, 20);
        assertEquals(Optional.empty(), chosen());
        assertEquals(List.of("s20"), advice());
        RestoreCandidate good = snapshot(30);
        assertRestores(good);
        assertEquals("", warnings(good));
    }

    @Test
    void refusesAReplacedClusterIfTheSnapshotsOfTheTaggedOneAreMissing() {
        RestoreCandidate earlier = snapshot(10);
        tag = "c2 replaces c1";

        assertRefusesUntilTheLossIsAccepted(earlier, "the group's tag names the later cluster c2");
        assertTrue(warnings(earlier).contains("later cluster c2"), warnings(earlier));
    }

    @ParameterizedTest
    @CsvSource({"c2 replaces c1", "forming c2 replaces c1", "restoring c3 on i-0000000a replaces c2 c1", "c9"})
    void refusesAnEarlierClusterIfALaterOneHasLeftOnlyChanges(String text) {
        RestoreCandidate earlier = snapshot(10);
        tag = text;
        recorded(0xc2, 900, T0);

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
        RestoreCandidate earlier = snapshot(10);
        tag = text;
        recorded(0xc0, 900, T0.minusSeconds(500));

        assertRestores(earlier);
        assertEquals(warns, warnings(earlier).contains("later cluster"), warnings(earlier));
    }

    @ParameterizedTest
    @CsvSource({"900, true", "1798449046565003, false"})
    void aRevisionFitsALaterClusterUnlessARestoreHasRaisedItsRevisions(long later, boolean fits) {
        RestoreCandidate replayed = continued(snapshot(10), 25, T0.minusSeconds(50));
        stored(Kind.SNAPSHOT, 0xc2, later);
        tag = "c2 replaces c1";
        until = PointInTime.atRevision(25);
        acceptsLoss = true;

        if (fits) {
            assertEquals(List.of("latest --revision 25@c1"), advice());
            until = PointInTime.atRevision(25, CLUSTER);
        }
        assertRestores(replayed);
    }

    @Test
    void aRevisionThatTwoClustersHadIsRefusedWithTheCommandOfEach() {
        stored(Kind.SNAPSHOT, 0xc0, 20);
        RestoreCandidate present = snapshot(25);
        serving(60);
        until = PointInTime.atRevision(25);
        replace = true;
        acceptsLoss = true;
        assertRestores(present);

        recorded(0xc0, 25, T0.minusSeconds(500));
        assertEquals(List.of("latest --revision 25@c1 --replace", "latest --revision 25@c0 --replace"), advice());
    }

    @Test
    void aTimeBetweenTheSnapshotsOfTwoClustersIsRefusedWithTheCommandOfEach() {
        RestoreCandidate last = lastSnapshotBeforeTheTime();
        stored(Kind.SNAPSHOT, 0xc2, 500);
        assertEquals(List.of("s10", "s500"), advice());

        stored(Kind.BEFORE_RESTORE, 0xc1, 20);
        assertRestores(last);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aTimeIsRefusedIfAClusterWithoutSnapshotsMayHaveServed(boolean isTagged) {
        RestoreCandidate last = lastSnapshotBeforeTheTime();
        assertRestores(last);

        if (isTagged) {
            tag = "c2 replaces c1";
        } else {
            recorded(0xc2, 500, T0.minusSeconds(500));
            tag = "production";
        }
        assertEquals(List.of("s10"), advice());
        assertTrue(refusal().text().contains("more than one cluster may have served"), refusal()::toString);
    }

    private RestoreCandidate lastSnapshotBeforeTheTime() {
        RestoreCandidate last = snapshot(10);
        until = new PointInTime(
                Optional.of(last.version().at().plusMillis(500)),
                OptionalLong.of(10),
                Optional.of(CLUSTER),
                Set.of(),
                Optional.empty());
        acceptsLoss = true;
        return last;
    }

    @Test
    void keysAreReadFromTheLastSnapshotThenFromTheNextAndThenFromAnEarlierOne() {
        LongStream.of(10, 20, 30, 40, 50).forEach(this::snapshot);

        assertEquals(
                List.of("s30", "s40", "s20"),
                new RestoreCandidateRanking(RestoreIntent.at(PointInTime.atRevision(35, CLUSTER)), choice().inventory())
                        .toReadKeysFrom().stream().map(RestoreCandidate::name).toList());
    }

    @Test
    void oneCallTellsWhetherAPlainRestoreIsRefusedAndWhatItLoses() {
        RestoreCandidate snapshot = snapshot(10);
        nodes.put(2, STOPPED);

        RestoreSelection plain = RestoreSelection.of(RestoreIntent.plainLatest(), choice().inventory());

        assertEquals(snapshot, plain.chosen().orElseThrow().data());
        assertEquals(
                List.of(DataLoss.Need.ACCEPTED_LOSS),
                plain.chosen().orElseThrow().losses().stream()
                        .map(DataLoss::need)
                        .toList());
        assertTrue(plain.refusal().isPresent());
    }

    @Test
    void needsNoSnapshotOfTheTaggedClusterIfThisNodeHasItsData() {
        RestoreCandidate earlier = stored(Kind.SNAPSHOT, 0xc0, 10);
        tag = "c1 replaces c0";
        recorded(0xc1, 11, T0);
        assertRestores(withoutQuorum(1, 60));

        serving(60);
        replace = true;
        until = PointInTime.atRevision(10, new ClusterId(0xc0));
        assertRestores(earlier);
        assertTrue(warnings(earlier).contains("later cluster c1"), warnings(earlier));
    }

    @Test
    void refusesToLoseTheNewerDataOfAMemberThatAwsDoesNotList() {
        RestoreCandidate planned = withoutQuorum(1, 60);
        HostAddress outside = new HostAddress("10.0.9.9");
        findings.add(new InventoryEntry.Outsider(CLUSTER, outside, OptionalLong.of(60)));
        assertRestores(planned);

        InventoryEntry.Outsider newer = new InventoryEntry.Outsider(CLUSTER, outside, OptionalLong.of(61));
        assertTrue(choice().lossOutside(planned, List.of(newer)).isPresent());
        findings.add(newer);
        assertRefusesUntilTheLossIsAccepted(planned, "at 10.0.9.9 (revision 61)");
    }

    @Test
    void noticesChangesAfterThePlan() {
        RestoreCandidate planned = withoutQuorum(1, 60);
        RestoreSelection selection = choice();

        assertEquals(Optional.empty(), selection.overtaking(planned, () -> List.of(planned)));
        assertEquals(Optional.of(planned.at(61)), selection.overtaking(planned, () -> List.of(planned.at(61))));
    }

    @ParameterizedTest
    @CsvSource({"c0, false", "c9, false", "c1, true", "c2, true"})
    void snapshotsThatCannotBeListedBlockOnlyIfTheirClusterMayBeLater(String cluster, boolean blocks) {
        tag = "restoring c3 on i-0000000a replaces c2 c1 c0";
        RestoreCandidate snapshot = snapshot(5);
        findings.add(new InventoryEntry.Hidden(
                ClusterId.parseHex(cluster), Optional.empty(), "has no permission", true, Optional.empty()));

        assertEquals(blocks, choice().refusal().isPresent());
        assertTrue(warnings(snapshot).endsWith("etcd-aws has no permission"), warnings(snapshot));
    }

    @Test
    void thePlanNamesTheSameLossOnceAlthoughSeveralPlacesHaveIt() {
        RestoreCandidate snapshot = snapshot(10);
        serving(60);
        withoutQuorum(2, 58);
        replace = true;

        for (long recorded : List.of(55L, 61L)) {
            DataStateVersion end = new DataStateVersion(snapshot.version().cluster(), recorded, Samples.T0);
            List<String> lines = choice().losses(snapshot, Optional.of(new LaterRecording(end, Fix.NONE))).stream()
                    .map(DataLoss::line)
                    .toList();
            assertEquals(
                    List.of("Later changes that will be lost: revisions 11 to " + Math.max(60, recorded)),
                    lines.stream()
                            .filter(it -> it.contains("lost"))
                            .map(it -> it.split(",", 2)[0])
                            .toList());
        }
    }
}
