package io.etcdaws.backup.restore.rules.recovery;

import static io.etcdaws.Samples.A;
import static io.etcdaws.Samples.B;
import static io.etcdaws.Samples.C;
import static io.etcdaws.Samples.CLUSTER;
import static io.etcdaws.Samples.M0;
import static io.etcdaws.Samples.T0;
import static io.etcdaws.Samples.date;
import static io.etcdaws.Samples.monotonic;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.Samples;
import io.etcdaws.backup.restore.rules.InventoryEntry;
import io.etcdaws.backup.restore.rules.RestoreCandidate;
import io.etcdaws.backup.restore.rules.RestoreIntent;
import io.etcdaws.backup.restore.rules.RestoreInventory;
import io.etcdaws.backup.restore.rules.RestoreSelection;
import io.etcdaws.backup.restore.rules.stages.RestoringNodeRules;
import io.etcdaws.backup.rules.DataStateVersion;
import io.etcdaws.membership.rules.Scene;
import io.etcdaws.membership.rules.advice.UnfinishedRestore;
import io.etcdaws.model.ClusterTag;
import io.etcdaws.model.DataDirectory;
import io.etcdaws.model.Observation;
import io.etcdaws.model.OwnDataAgreement;
import io.etcdaws.model.PeerState;
import io.etcdaws.model.ScalingGroup;
import io.etcdaws.model.advice.EtcdAwsCommand;
import io.etcdaws.model.advice.Fix;
import io.etcdaws.model.advice.Problem;
import io.etcdaws.model.advice.ProblemText;
import io.etcdaws.model.advice.ProblemText.Rerun;
import io.etcdaws.model.aws.Instance;
import io.etcdaws.model.aws.InstanceState;
import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.model.etcd.DatabaseStatus;
import io.etcdaws.model.etcd.HostAddress;
import io.etcdaws.model.etcd.Member;
import io.etcdaws.model.etcd.MemberId;
import io.etcdaws.model.tag.AutomaticRecoveryRecord;
import io.etcdaws.model.tag.OperatorPause;
import io.etcdaws.platform.config.Defaults;
import io.etcdaws.platform.config.Durations;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** This node is instance 1. The cluster gave its last sign of life at T0, with revision 100. Times are in seconds after T0. */
class AutomaticRecoveryRulesTest {
    private static final PeerState NO_ETCD = new PeerState.NotServing();
    private static final PeerState HANGS = new PeerState.Silent("timed out");
    private static final Instant NOW = T0.plusSeconds(900);

    private final Map<Integer, PeerState> nodes = new TreeMap<>(Map.of(1, NO_ETCD));
    private final List<Instance> outside = new ArrayList<>();
    private final List<InventoryEntry> data = new ArrayList<>();
    private List<SignOfLife> signs = List.of(sign(-120, 40), sign(-10, 90), sign(0, 100));
    private List<Member> members = List.of(A, B, C);
    private TerminatedInstances ended = TerminatedInstances.NONE;
    private DataDirectory own = DataDirectory.EMPTY;
    private ClusterTag tag = ClusterTag.of(CLUSTER);
    private OwnDataAgreement agreement = OwnDataAgreement.UNKNOWN;
    private Optional<OperatorPause> pause = Optional.empty();
    private int desired = 3;
    private Duration maxLoss = Duration.ofMinutes(1);
    private int lastStart = -1000;

    @Test
    void restoresTheDataOfTheLastMember() {
        survives(1, 103);
        terminate(8, 2, 3);

        assertEquals(
                new AutomaticRecoveryRecord(NOW, AutomaticRecoveryRecord.Source.MEMBER, 103, T0, T0.plusSeconds(8)),
                recovery());
    }

    @Test
    void restoresTheBackupAfterTheLossOfAllAndPromisesOnlyTheSignThatItHasReached() {
        loseAll(8);
        backup(95);

        assertEquals(
                new AutomaticRecoveryRecord(
                        NOW, AutomaticRecoveryRecord.Source.BACKUP, 95, T0.minusSeconds(10), T0.plusSeconds(8)),
                recovery());
    }

    @Test
    void statesTheSecondsInWhichOneOfTwoVotersMayHaveServedAlone() {
        members = List.of(B, C);
        terminate(10, 2);
        terminate(19, 3);
        backup(100);

        assertEquals(T0.plusSeconds(19), recovery().lostAt());
    }

    @Test
    void waitsIfTheLastOfThreeVotersMayHaveServedAloneForLong() {
        members = List.of(B, C, Samples.member(4));
        terminate(10, 2, 3);
        terminate(600, 4);
        backup(100);

        assertWaits("may have served until 2026-01-01T12:10:00Z");
    }

    @Test
    void restoresAGroupOfOne() {
        members = List.of(Samples.member(2));
        terminate(3, 2);
        backup(100);

        assertEquals(Duration.ofSeconds(3), recovery().unproven());
    }

    @ParameterizedTest
    @EnumSource(value = InstanceState.class, names = "TERMINATED", mode = EnumSource.Mode.EXCLUDE)
    void countsNoOtherStateAsLost(InstanceState state) {
        survives(1, 100);
        terminate(8, 2);
        ended = ended.with(List.of(instance(3, state, 8)), NOW, true);

        assertWaits("may get its quorum back: EC2 reports the instances of 1 of its 3 voters as terminated");
    }

    @Test
    void remembersATerminatedInstanceThatEc2HasForgotten() {
        survives(1, 100);
        terminate(8, 2, 3);
        ended = ended.with(
                List.of(Samples.instance(2).id(), Samples.instance(3).id()).stream()
                        .map(Instance::notFound)
                        .toList(),
                NOW,
                true);

        assertEquals(100, recovery().revision());
    }

    @Test
    void waitsIfTheLastMemberKnowsOfVotersThatJoinedAfterTheLastSign() {
        List<Member> later = List.of(A, C, Samples.member(4));
        nodes.put(1, withoutQuorum(1, later));
        terminate(8, 2, 3);

        assertWaits("may get its quorum back");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void waitsIfItsOwnMemberHangsOrIsStoppedBecauseItMayBeTheOnlyVoter(boolean hangs) {
        survives(1, 100);
        terminate(8, 2, 3);
        nodes.put(1, hangs ? HANGS : NO_ETCD);

        assertWaits("etcd on this node does not say who its members are");
    }

    @Test
    void aMemberWithoutAKnownInstanceIsNeverLost() {
        members = List.of(Samples.member(2, "etcd-b", "http://etcd-b.example:2380"));
        terminate(3, 2);

        assertWaits("may get its quorum back");
    }

    @Test
    void waitsForAnInstanceThatHangsOrIsStoppedEvenIfNoListHasIt() {
        loseAll(8);
        backup(100);
        nodes.put(7, HANGS);
        outside.add(instance(8, InstanceState.STOPPED, 0));

        assertWaits("cannot read which data these instances have: i-000000010, i-000000011");
    }

    @Test
    void waitsForADetachedVoterThatIsLeft() {
        members = List.of(B, C, Samples.member(4));
        terminate(8, 2, 3);
        backup(100);

        assertWaits("cannot read which data these instances have: i-0000000d");
    }

    @Test
    void waitsForAMemberThatIsLeftOnAnUnknownMachine() {
        Member elsewhere = Samples.member(4, "etcd-d", "http://etcd-d.example:2380");
        members = List.of(B, C, elsewhere);
        terminate(8, 2, 3);
        backup(100);

        assertWaits("cannot read the data of member " + elsewhere.id());
    }

    @Test
    void neverBeginsBesideAClusterThatServesAgain() {
        loseAll(8);
        backup(100);
        nodes.put(
                5,
                Samples.serving(
                        CLUSTER,
                        new MemberId(5),
                        List.of(Samples.member(5)),
                        Optional.of(new MemberId(5)),
                        true,
                        false));

        assertWaits("the group has no lost cluster");
    }

    @Test
    void waitsIfANodeHasTheDataOfAnotherCluster() {
        loseAll(8);
        backup(100);
        nodes.put(5, new PeerState.HoldsData(new ClusterId(0xc9), List.of(Samples.member(5)), "3.5.0"));

        assertWaits("a node has the data of another cluster");
    }

    @Test
    void waitsIfEtcdReportsThatTheLastMemberMayBeCorrupt() {
        survives(1, 103);
        terminate(8, 2, 3);
        nodes.put(1, withoutQuorum(1, members).at(10, new DatabaseStatus(100, 90, false, true)));

        assertWaits("may differ from that of the other members");
    }

    @Test
    void waitsIfTheBackupIsOlderThanEverySignOfLife() {
        loseAll(8);
        backup(39);

        assertWaits("It lacks later writes");
    }

    @Test
    void theSignOfAnEarlierClusterProvesNothingAboutTheBackup() {
        signs = List.of(new SignOfLife(T0.minusSeconds(10), new ClusterId(0xc9), 5), sign(0, 100));
        loseAll(8);
        backup(39);

        assertWaits("It lacks later writes");
    }

    @Test
    void aListWithoutVotersProvesNoLossOfTheQuorum() {
        members = List.of();
        backup(100);

        assertWaits("may get its quorum back");
    }

    @Test
    void waitsIfTheBackupHadFailedBeforeTheLoss() {
        loseAll(8);
        backup(40);

        assertWaits(
                "It has all writes until 2026-01-01T11:58:00Z, but the cluster may have served until 2026-01-01T12:00:08Z");
    }

    @Test
    void waitsIfTheSignsEndLongBeforeTheLoss() {
        loseAll(61);
        backup(100);

        assertWaits("is not proven to be recent");
    }

    @Test
    void waitsIfTheOthersMayHaveServedWithoutTheLastMember() {
        survives(1, 100);
        terminate(61, 2, 3);

        assertWaits("is not proven to be recent");
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void namesTheLimitWithWhichItRecoversFromFrozenInstances(int count) {
        hadMembers(count);
        signs = List.of(new SignOfLife(T0.plusMillis(300), CLUSTER, 100));
        terminate(75, 2, 3);
        assertWaits("recovery.max-loss = 75s would have been enough, but it is 1m");

        maxLoss = Duration.ofSeconds(74);
        assertWaits("is not proven to be recent");

        maxLoss = Durations.parse("75s").orElseThrow();
        assertEquals(maxLoss, recovery().unproven());
    }

    @ParameterizedTest
    @EnumSource(value = InstanceState.class, names = "TERMINATED", mode = EnumSource.Mode.EXCLUDE)
    void noLimitGivesUpAMemberThatCouldReturn(InstanceState state) {
        maxLoss = Duration.ofDays(30);
        survives(1, 100);
        report(state, 8, 2, 3);

        assertWaits("may get its quorum back");
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void datesTheLossAtAStopThatLastedUntilTheTermination(int count) {
        hadMembers(count);
        report(InstanceState.STOPPED, 5, 2, 3);
        report(InstanceState.NOT_FOUND, 5, 2, 3);
        terminate(80, 2, 3);

        assertEquals(Duration.ofSeconds(5), recovery().unproven());
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void namesALimitThatIsEnoughForAProcessThatHasNotSeenTheStop(int count) {
        hadMembers(count);
        report(InstanceState.STOPPED, 75, 2, 3);
        terminate(375, 2, 3);
        assertWaits("recovery.max-loss = 375s would have been enough");

        maxLoss = Duration.ofSeconds(375);
        ended = TerminatedInstances.NONE;
        terminate(375, 2, 3);
        assertEquals(maxLoss, recovery().unproven());
    }

    @Test
    void saysThatARestartOutdatesTheLimitIfEc2DoesNotDateTheTermination() {
        hadMembers(1);
        lastStart = 20;
        terminate(5, 2);

        assertWaits("15m would have been enough, but it is 1m. That value holds only until etcd-aws restarts");
    }

    @Test
    void aStopWithoutATimeIsNotLaterThanTheTermination() {
        hadMembers(1);
        report(InstanceState.STOPPED, lastStart - 1, 2);
        terminate(8, 2);

        assertEquals(Duration.ofSeconds(8), recovery().unproven());
    }

    @Test
    void aStopProvesNothingIfTheInstanceWasStartedBetweenTwoAnswers() {
        hadMembers(1);
        report(InstanceState.STOPPED, 5, 2);
        lastStart = 20;
        terminate(80, 2);

        assertWaits("may have served until 2026-01-01T12:01:20Z");
    }

    @Test
    void aReasonFromBeforeTheLastStartProvesNothing() {
        hadMembers(1);
        lastStart = 20;
        terminate(5, 2);

        assertWaits("may have served until " + NOW);
    }

    @Test
    void anInstanceThatIsStillStoppingMayServe() {
        hadMembers(1);
        report(InstanceState.STOPPING, 5, 2);
        terminate(80, 2);

        assertWaits("may have served until 2026-01-01T12:01:20Z");
    }

    @Test
    void restoresTheFileOfALearnerWhoseOnlyVoterIsTerminated() {
        members = List.of(new Member(A.id(), A.name(), A.peerUrls(), A.clientUrls(), true), B);
        PeerState.Serving learner = Samples.serving(CLUSTER, A.id(), members, Optional.of(B.id()), false, true);
        nodes.put(1, learner);
        own = DataDirectory.of(A.id(), CLUSTER);
        data.add(RestoreCandidate.running(Samples.SELF.id(), learner, 103, date(seen().now()), seen(), false));
        backup(100);
        terminate(8, 2);

        assertEquals(103, recovery().revision());
        assertTrue(choice().chosen().orElseThrow().data().isOwnDatabase());
    }

    @Test
    void waitsIfTheReplacementOfTheOnlyVoterMayHaveServedOnWithoutABackup() {
        Member next = new Member(C.id(), C.name(), C.peerUrls(), C.clientUrls(), true);
        members = List.of(B, next);
        terminate(20, 2);
        terminate(800, 3);
        backup(100);
        assertWaits("may have served until 2026-01-01T12:13:20Z");

        members = List.of(B, C);
        assertWaits("may have served until 2026-01-01T12:13:20Z");
    }

    @Test
    void takesOverFromTheLastOfTwoVotersWhichHasProvenTheTimeOfTheLoss() {
        members = List.of(B, C);
        terminate(20, 2);
        terminate(800, 3);
        backup(100);
        AutomaticRecoveryRecord begun = new AutomaticRecoveryRecord(
                T0.plusSeconds(200), AutomaticRecoveryRecord.Source.MEMBER, 100, T0, T0.plusSeconds(20));
        tag = ClusterTag.parse("restoring c2 on i-0000000c replaces c1").withRecovery(Optional.of(begun));

        assertEquals(Duration.ofSeconds(20), recovery().unproven());
    }

    @Test
    void aVoterThatHangsUntilItIsTerminatedCannotHaveServedAlone() {
        survives(1, 100);
        terminate(-500, 2);
        terminate(600, 3);

        assertEquals(Duration.ofMinutes(10), recovery().unproven());
    }

    @Test
    void waitsIfTheLastMemberHasLessThanItOnceConfirmed() {
        survives(1, 40);
        terminate(-500, 2);
        terminate(8, 3);

        assertWaits("is not proven to be recent");
    }

    @Test
    void doesNotCompareTheTimesOfEc2WithANodesClock() {
        survives(1, 100);
        ended = ended.with(
                List.of(instance(2, InstanceState.TERMINATED, 8), instance(3, InstanceState.TERMINATED, 8)),
                NOW,
                false);

        assertWaits("may have served until 2026-01-01T12:15:00Z");
    }

    @Test
    void waitsWithoutASignOfTheTaggedCluster() {
        loseAll(8);
        backup(100);
        tag = tag.replacedBy(new ClusterId(0xc2));

        assertWaits("no recent sign of life");
    }

    @Test
    void doesNotRestoreDataThatWasFoundToDiffer() {
        survives(1, 100);
        terminate(8, 2, 3);
        agreement = new OwnDataAgreement(OwnDataAgreement.Verdict.DIFFERS, own.identity(), Optional.empty(), List.of());

        assertWaits("may differ from that of the other members");
    }

    @Test
    void leavesTheDataOfAnotherMemberToItsNodeWhichAlsoHasTheFirstTurn() {
        members = List.of(B, C, Samples.member(4));
        survives(4, 100);
        terminate(8, 2, 3);

        assertWaits("it is left to i-0000000d");
        assertEquals(Duration.ofSeconds(15), rule().turn());
        assertEquals(
                List.of(EtcdAwsCommand.RESTORE_LATEST),
                objection().orElseThrow().fix().commands());
    }

    @Test
    void beginsOnlyAfterAnAnnouncementAndTheEarlierTurns() {
        survives(4, 100);
        Optional<RecoveryCountdown> announced = Optional.of(new RecoveryCountdown(M0, NOW));

        assertFalse(rule().isDue(Optional.empty(), monotonic(NOW)));
        assertFalse(rule().isDue(announced, M0.plus(Duration.ofSeconds(14))));
        assertTrue(rule().isDue(announced, M0.plus(Duration.ofSeconds(15))));
    }

    @Test
    void aRecoveryThatIsThreeMinutesLateIsAnnouncedAgain() {
        RecoveryCountdown announced = new RecoveryCountdown(M0, NOW);

        assertTrue(announced.stillCountsAt(M0.plus(Duration.ofSeconds(179))));
        assertFalse(announced.stillCountsAt(M0.plus(Duration.ofMinutes(3))));
    }

    @Test
    void anAnnouncementNamesTheNodeThatMayBeginEarlier() {
        loseAll(8);
        backup(100);
        AutomaticRecoveryRecord planned = recovery();
        String at = "the automatic recovery begins on this node at " + NOW;
        assertTrue(RecoveryStatusMessages.begins(NOW, rule(), planned).text().startsWith(at + ". "));

        survives(4, 100);
        assertTrue(RecoveryStatusMessages.begins(NOW, rule(), planned)
                .text()
                .startsWith(at + ", unless i-0000000d begins it earlier. "));
    }

    @Test
    void aFailedRestoreDoesNotAskForACommandThatNobodyHasTyped() {
        Problem failure = new Problem(
                ProblemText.of("it is late").plus(new Rerun(". Run this command again", ". The recovery tries again")),
                Fix.of("restart etcd").then(ProblemText.of(Rerun.THEN)));

        assertEquals(
                "the automatic recovery waits, because it is late. The recovery tries again. To fix: restart etcd. Then let the recovery try again",
                RecoveryStatusMessages.waits(failure).toString());
    }

    @Test
    void aClusterThatServesAgainIsNoReasonToAdviseItsReplacement() {
        Observation serving = Scene.running("a")
                .data("member 1 of c1")
                .nodes("a leader", "b voter", "c voter")
                .observation();
        Problem refusal =
                RestoringNodeRules.whyNotBegin(serving, false).orElseThrow().problem();

        assertEquals(Fix.NONE, RecoveryStatusMessages.waits(refusal).fix());
    }

    @ParameterizedTest
    @ValueSource(strings = {"i-0000000a", "i-0000000f"})
    void anUnfinishedRecoveryNeedsAnOperatorOnlyIfItWaits(String on) {
        tag = ClusterTag.parse("restoring c2 on " + on + " replaces c1 data:latest")
                .withRecovery(recoveredBefore(30));

        String fix = UnfinishedRestore.in(seen()).orElseThrow().fix().toString();
        assertTrue(
                fix.matches("(?s).*the automatic recovery.*Only if status.* says that it waits.*restore latest"), fix);
    }

    @Test
    void waitsWhileTheGroupIsPausedOrShutDown() {
        survives(1, 100);
        terminate(8, 2, 3);

        pause = Optional.of(Samples.pause());
        assertWaits("has paused the group");

        pause = Optional.empty();
        desired = 0;
        assertWaits("is being shut down");
    }

    @Test
    void recoversARecoveredClusterOnlyAfterAnHour() {
        survives(1, 100);
        terminate(8, 2, 3);

        tag = tag.withRecovery(recoveredBefore(3599));
        assertWaits("itself came from an automatic recovery");

        tag = tag.withRecovery(recoveredBefore(3600));
        assertEquals(100, recovery().revision());
    }

    @Test
    void doesNotCallARecoveredClusterLostWhileItsQuorumMayReturn() {
        survives(1, 100);
        terminate(8, 2);
        tag = tag.withRecovery(recoveredBefore(60));

        assertWaits("may get its quorum back");
    }

    @Test
    void neverTakesOverTheRestoreOfAnOperator() {
        loseAll(8);
        backup(100);
        tag = ClusterTag.parse("restoring c2 on i-0000000b replaces c1 data:latest");

        assertWaits("an operator has begun a restore on i-0000000b");
    }

    @Test
    void takesOverAnAutomaticRestoreOnlyIfItsInstanceIsTerminated() {
        loseAll(8);
        backup(100);
        tag = ClusterTag.parse("restoring c2 on i-0000000f replaces c1").withRecovery(recoveredBefore(30));
        assertWaits("it is under way on i-0000000f");

        terminate(880, 6);
        assertEquals(100, recovery().revision());
        assertFalse(AutomaticRecoveryRules.isInterruptedHere(seen()));
    }

    @Test
    void finishesItsOwnRestoreWithoutSignsButNotDuringAPause() {
        signs = List.of();
        tag = ClusterTag.parse("restoring c2 on i-0000000a replaces c1").withRecovery(recoveredBefore(30));
        assertEquals(Optional.empty(), rule().objection());

        pause = Optional.of(Samples.pause());
        assertTrue(rule().objection().isPresent());
    }

    @Test
    void aClusterThatHasServedIsNoInterruptedRestore() {
        tag = ClusterTag.parse("restoring " + CLUSTER + " on i-0000000a replaces c0")
                .withRecovery(recoveredBefore(30));
        survives(1, 103);
        terminate(8, 2, 3);

        assertFalse(AutomaticRecoveryRules.isInterruptedHere(seen()));
        assertWaits("the lost cluster itself came from an automatic recovery");
    }

    @Test
    void aGroupThatServesOrIsStillFormingIsNotDown() {
        tag = ClusterTag.parse("forming c1");
        assertFalse(AutomaticRecoveryRules.isDown(seen()));

        tag = ClusterTag.of(CLUSTER);
        assertTrue(AutomaticRecoveryRules.isDown(seen()));

        nodes.put(1, Samples.serving(1, A));
        assertFalse(AutomaticRecoveryRules.isDown(seen()));
    }

    private static Optional<AutomaticRecoveryRecord> recoveredBefore(int seconds) {
        Instant at = NOW.minusSeconds(seconds);
        return Optional.of(new AutomaticRecoveryRecord(at, AutomaticRecoveryRecord.Source.BACKUP, 1, at, at));
    }

    private static SignOfLife sign(int at, long revision) {
        return new SignOfLife(T0.plusSeconds(at), CLUSTER, revision);
    }

    private Instance instance(int number, InstanceState state, int since) {
        Instance running = Samples.instance(number);
        return new Instance(
                running.id(),
                running.lifecycle(),
                state,
                running.address(),
                Set.of(),
                "a",
                Optional.of(T0.plusSeconds(lastStart)),
                Optional.of(T0.plusSeconds(since)));
    }

    private static PeerState.Serving withoutQuorum(int number, List<Member> list) {
        return Samples.serving(CLUSTER, new MemberId(number), list, Optional.empty(), false, false);
    }

    private void terminate(int at, int... numbers) {
        report(InstanceState.TERMINATED, at, numbers);
    }

    private void report(InstanceState state, int at, int... numbers) {
        ended = ended.with(
                IntStream.of(numbers).mapToObj(it -> instance(it, state, at)).toList(), NOW, true);
    }

    /** Instance 2 was the only member, or 2 and 3 were members beside this node. */
    private void hadMembers(int count) {
        if (count == 1) {
            members = List.of(B);
            backup(100);
        } else {
            survives(1, 100);
        }
    }

    private void loseAll(int at) {
        members = List.of(B, C, Samples.member(4));
        terminate(at, 2, 3, 4);
    }

    private void survives(int number, long revision) {
        nodes.put(number, withoutQuorum(number, members));
        own = number == 1 ? DataDirectory.of(A.id(), CLUSTER) : own;
        data.add(RestoreCandidate.running(
                Samples.instance(number).id(),
                withoutQuorum(number, members),
                revision,
                date(seen().now()),
                seen(),
                false));
    }

    private void backup(long revision) {
        data.add(new RestoreCandidate(
                "snapshot",
                "snapshot",
                RestoreCandidate.Kind.SNAPSHOT,
                new DataStateVersion(Optional.of(CLUSTER), revision, T0),
                members.stream().map(RestoreCandidate.KnownMember::of).toList()));
    }

    private Observation seen() {
        Map<HostAddress, PeerState> peers = new HashMap<>();
        nodes.forEach((number, state) -> peers.put(Samples.address(number), state));
        List<Instance> instances = Stream.concat(nodes.keySet().stream().map(Samples::instance), outside.stream())
                .toList();
        Observation seen = Samples.observation(
                monotonic(NOW),
                Samples.SELF,
                new ScalingGroup("etcd", desired, instances, Optional.of(tag)),
                own,
                peers);
        return Defaults.of(seen).with("history.pause", pause).build();
    }

    private AutomaticRecoveryRules rule() {
        List<MemberPlacement> placements =
                members.stream().map(it -> MemberPlacement.of(it, seen())).toList();
        return new AutomaticRecoveryRules(
                seen(), new LastSignsOfLife(signs, placements), ended, agreement, maxLoss, NOW);
    }

    private RestoreSelection choice() {
        return RestoreSelection.of(
                RestoreIntent.plainLatest(),
                new RestoreInventory(Optional.of("s3://bucket/etcd/"), Optional.of(seen()), data));
    }

    private Optional<Problem> objection() {
        return rule().objection()
                .or(() -> rule().objection(
                                choice(), choice().chosen().orElseThrow().data()));
    }

    private AutomaticRecoveryRecord recovery() {
        assertEquals(Optional.empty(), objection());
        return rule().recordOf(choice(), choice().chosen().orElseThrow().data());
    }

    private void assertWaits(String because) {
        String why = objection().orElseThrow().text();
        assertTrue(why.contains(because), why);
    }
}
