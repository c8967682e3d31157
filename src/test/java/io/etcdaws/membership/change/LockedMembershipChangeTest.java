package io.etcdaws.membership.change;

import static io.etcdaws.membership.change.ChangeAttempt.LONGER_THAN_AN_ELECTION;
import static io.etcdaws.platform.etcd.client.FakeEtcd.endpoint;
import static io.etcdaws.platform.etcd.client.FakeEtcd.failure;
import static io.etcdaws.platform.etcd.client.FakeEtcd.learner;
import static io.etcdaws.platform.etcd.client.FakeEtcd.voter;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.etcdaws.Samples;
import io.etcdaws.membership.change.ChangeOutcome.Changed;
import io.etcdaws.membership.change.ChangeOutcome.Overtaken;
import io.etcdaws.membership.change.ChangeOutcome.Refused;
import io.etcdaws.membership.change.ChangeOutcome.Uncertain;
import io.etcdaws.model.ClusterView;
import io.etcdaws.model.MembershipChange;
import io.etcdaws.model.MembershipChange.Add;
import io.etcdaws.model.MembershipChange.Promote;
import io.etcdaws.model.MembershipChange.Remove;
import io.etcdaws.model.MembershipChange.Update;
import io.etcdaws.model.PeerState;
import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.model.etcd.DatabaseStatus;
import io.etcdaws.model.etcd.EtcdEndpoint;
import io.etcdaws.model.etcd.Member;
import io.etcdaws.model.etcd.MemberId;
import io.etcdaws.model.etcd.PeerUrl;
import io.etcdaws.platform.etcd.EtcdException.Kind;
import io.etcdaws.platform.etcd.client.FakeEtcd;
import io.etcdaws.platform.os.FakeClock;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.slf4j.LoggerFactory;

class LockedMembershipChangeTest {
    private static final Add ADD_4 = new Add(PeerUrl.parse("http://10.0.0.4:2380"), true);
    private static final Add ADD_VOTER = new Add(ADD_4.peerUrl(), false);
    private static final Remove REMOVE_3 = new Remove(voter(3));
    private static final Update MOVE_3 = new Update(voter(3), PeerUrl.parse("http://10.0.0.9:2380"));

    private FakeEtcd etcd = new FakeEtcd(3);

    @ParameterizedTest
    @CsvSource({"add, 4", "update, 3"})
    void readsLocksReadsAgainChangesAndUnlocks(String kind, int membersAfter) {
        MembershipChange change = prepare(kind);
        Changed outcome = assertInstanceOf(Changed.class, apply(change));
        assertEquals(membersAfter, outcome.after().size());
        assertEquals(etcd.list(), outcome.after());
        Stream<String> calls = Stream.of("list", "lock", "list through quorum", change.toString(), "unlock");
        assertEquals(calls.map(call -> "10.0.0.1 " + call).toList(), etcd.log);
        assertFalse(etcd.pauses.contains(LONGER_THAN_AN_ELECTION));
    }

    @Test
    void removesTheLeaderThroughAnotherMemberAfterItTransferredTheLeadership() {
        assertInstanceOf(Changed.class, apply(new Remove(voter(1))));
        assertEquals(
                List.of(
                        "10.0.0.1 list",
                        "10.0.0.2 list",
                        "10.0.0.2 lock",
                        "10.0.0.2 list through quorum",
                        "10.0.0.1 transfer to 2",
                        "10.0.0.2 remove m1",
                        "10.0.0.2 unlock"),
                etcd.log);
    }

    @Test
    void doesNotReadBackFromTheMemberThatItRemoves() {
        etcd.changeFailure = failure(Kind.TIMED_OUT);
        assertInstanceOf(Changed.class, apply(new Remove(voter(1))));
        assertTrue(etcd.log.contains("10.0.0.3 list through quorum"), etcd.log.toString());
        assertFalse(etcd.log.contains("10.0.0.1 list through quorum"), etcd.log.toString());
    }

    @Test
    void aPeerUrlIsInEffectOnlyIfTheMemberHasNoOther() {
        etcd.changeFailure = failure(Kind.TIMED_OUT);
        etcd.changesTakeEffect = false;
        List<PeerUrl> both = List.of(MOVE_3.peerUrl(), voter(3).peerUrls().getFirst());
        etcd.beforeChange = () -> etcd.put(new Member(voter(3).id(), "m3", both, voter(3).clientUrls(), false));
        assertInstanceOf(Overtaken.class, apply(MOVE_3));
    }

    @Test
    void aLearnersPeerUrlIsNeverChanged() {
        etcd.put(learner(4));
        assertOutcome("PERMANENT", apply(new Update(learner(4), MOVE_3.peerUrl())));
        assertOutcome("PERMANENT", apply(new Update(voter(4), MOVE_3.peerUrl())));
        assertEquals(List.of(), etcd.log);
    }

    @Test
    void aMemberThatWasDemotedMeanwhileIsNotMoved() {
        etcd.afterLock = () -> etcd.put(learner(3));
        assertInstanceOf(Overtaken.class, apply(MOVE_3));
        assertEquals(learner(3), etcd.members.get(learner(3).id()));
    }

    @Test
    void noPeerUrlIsChangedUnlessTheOthersAreAQuorumOfAllVoters() {
        assertRefused(applyWithoutThird(new Update(voter(2), MOVE_3.peerUrl())), "quorum");
        assertInstanceOf(Changed.class, applyWithoutThird(MOVE_3));
    }

    @Test
    void reportsAllStepsInOrderIncludingSkippedOnes() {
        List<String> steps = List.of("locked", "compared", "transferred", "checked", "sent", "read back", "unlocked");
        assertEquals(steps, stepsOf(() -> apply(ADD_4)));
        assertEquals(steps, stepsOf(() -> apply(new Remove(voter(1)))));
        etcd.changeFailure = failure(Kind.TIMED_OUT);
        assertEquals(steps, stepsOf(() -> apply(new Remove(voter(3)))));
    }

    private static List<String> stepsOf(Runnable work) {
        Logger logger = (Logger) LoggerFactory.getLogger(LockedMembershipChange.class);
        ListAppender<ILoggingEvent> lines = new ListAppender<>();
        lines.start();
        Level before = logger.getLevel();
        logger.setLevel(Level.DEBUG);
        logger.addAppender(lines);
        try {
            work.run();
        } finally {
            logger.detachAppender(lines);
            logger.setLevel(before);
        }
        return lines.list.stream()
                .map(ILoggingEvent::getFormattedMessage)
                .map(line -> line.replace("membership change: ", ""))
                .toList();
    }

    @Test
    void skipsMembersThatDoNotAnswerARead() {
        etcd.mute.add("10.0.0.1");
        assertInstanceOf(Changed.class, apply(REMOVE_3));
        assertTrue(etcd.log.contains("10.0.0.2 remove m3"));
    }

    @Test
    void isRefusedIfNobodyAnswers() {
        etcd.mute.addAll(List.of("10.0.0.1", "10.0.0.2", "10.0.0.3"));
        assertRefused(apply(REMOVE_3), "10.0.0.2 hangs");
    }

    @Test
    void asksNoMemberOfAnotherCluster() {
        ClusterView other =
                new ClusterView(new ClusterId(8), etcd.list(), etcd.view().leader(), Map.of(), Set.of());
        assertRefused(run(change(REMOVE_3, other, etcd.voters())), "another cluster");
        assertFalse(etcd.log.contains("10.0.0.1 lock"));
    }

    @Test
    void theLastVoterIsNeverRemoved() {
        etcd = new FakeEtcd(1);
        assertOutcome("PERMANENT", apply(new Remove(voter(1))));
        assertEquals(List.of("10.0.0.1 list"), etcd.log);
    }

    @Test
    void respectsTheLockOfAnother() {
        etcd.lockHolder = Optional.of("i-2");
        assertEquals(new ChangeOutcome.Locked("i-2"), apply(REMOVE_3));
        assertFalse(etcd.log.contains("10.0.0.1 unlock"));
    }

    @Test
    void aLockThatIsForbiddenIsRefusedPermanentlyWithTheFix() {
        etcd.lockFailure = failure(Kind.DENIED);
        assertOutcome("PERMANENT", apply(REMOVE_3), "etcd-aws/membership-lock", "root role");
    }

    @Test
    void withoutQuorumThereIsNoLockAndNoChange() {
        etcd.lockFailure = failure(Kind.UNDECIDED);
        assertNotSent("REFUSED", apply(REMOVE_3));
    }

    @Test
    void aFullDatabaseBlocksOnlyChangesThatCouldCostTheQuorum() {
        etcd.lockFailure = failure(Kind.NO_SPACE);
        assertRefused(apply(MOVE_3));
        assertRefused(apply(ADD_VOTER));

        assertInstanceOf(Changed.class, applyWithoutThird(REMOVE_3));
        assertInstanceOf(Changed.class, apply(ADD_4));
        etcd.put(learner(4));
        assertInstanceOf(Changed.class, apply(new Promote(learner(4))));
    }

    /** Beside a dead voter, each of two removals would keep the quorum, but both together would not. */
    @Test
    void withAFullDatabaseAHealthyVoterLeavesOnlyWhileAllOthersAreHealthy() {
        etcd.lockFailure = failure(Kind.NO_SPACE);
        etcd.put(voter(4));
        assertRefused(applyWithoutThird(new Remove(voter(2))), "cannot lock the membership");
        etcd.frozen.clear();
        assertInstanceOf(Changed.class, apply(new Remove(voter(2))));
    }

    @Test
    void duringTheAlarmCorruptOnlyARemovalThatKnowsOfItNeedsNoLock() {
        etcd.lockFailure = failure(Kind.CORRUPT);
        PeerState.Serving third = (PeerState.Serving) etcd.view().stateOf(voter(3));
        ClusterView alarmed = seeing(third.at(third.position().index(), new DatabaseStatus(1, 1, false, true)));

        assertRefused(apply(REMOVE_3));
        assertRefused(run(change(ADD_4, alarmed, etcd.voters())));
        assertInstanceOf(Changed.class, run(change(REMOVE_3, alarmed, etcd.voters())));
    }

    @Test
    void isOvertakenByAChangeThatHappenedBeforeTheLock() {
        etcd.afterLock = () -> etcd.put(learner(9));
        ChangeOutcome outcome = apply(REMOVE_3);
        assertNotSent("OVERTAKEN", outcome);
        assertEquals(new Overtaken(), outcome);
    }

    @Test
    void isOvertakenIfALearnerWasPromotedMeanwhile() {
        etcd.put(learner(5));
        etcd.afterLock = () -> etcd.put(voter(5));
        assertInstanceOf(Overtaken.class, apply(REMOVE_3));
    }

    @Test
    void aMemberThatStartedMeanwhileDoesNotOvertake() {
        etcd.put(new Member(voter(3).id(), "", voter(3).peerUrls(), List.of(), false));
        etcd.afterLock = () -> etcd.put(voter(3));
        assertInstanceOf(Changed.class, apply(REMOVE_3));
    }

    @Test
    void isDoneIfSomebodyElseDidIt() {
        etcd.afterLock = () -> etcd.members.remove(voter(3).id());
        assertNotSent("CHANGED", apply(REMOVE_3));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            # change | etcd's error       | took effect | outcome   | waits | detail
            remove   | TIMED_OUT          | true        | CHANGED   | true  | 10.0.0.2 shows it
            remove   | TIMED_OUT          | false       | REFUSED   | true  | etcd says
            update   | TIMED_OUT          | true        | CHANGED   | true  | shows it
            update   | TIMED_OUT          | false       | REFUSED   | true  | etcd says
            # Another node has made the change.
            add      | DUPLICATE_URL      | true        | CHANGED   | false | shows it
            remove   | NOT_FOUND          | true        | CHANGED   | false | shows it
            promote  | NOT_A_LEARNER      | true        | CHANGED   | false | shows it
            # etcd has refused it.
            add      | NOT_FOUND          | false       | REFUSED   | false | same second
            add      | NOT_NOW            | false       | REFUSED   | false | etcd says
            add      | CONNECTION_REFUSED | false       | REFUSED   | false | etcd says
            add      | LEARNER            | false       | REFUSED   | false | etcd says
            add      | DENIED             | false       | PERMANENT | false | etcd says
            add      | UNSUPPORTED        | false       | PERMANENT | false | etcd says
            add      | INVALID            | false       | PERMANENT | false | etcd says
            """)
    void findsOutWhatAFailedCallDid(
            String kind, Kind error, boolean tookEffect, String expected, boolean waits, String detail) {
        etcd.changeFailure = failure(error);
        etcd.changesTakeEffect = tookEffect;
        ChangeOutcome outcome = apply(prepare(kind));
        assertOutcome(expected, outcome, detail);
        assertEquals(waits, etcd.pauses.contains(LONGER_THAN_AN_ELECTION));
        if (outcome instanceof Changed changed) {
            assertEquals(etcd.list(), changed.after());
        }
    }

    @Test
    void aTimedOutChangeThatOnlyLocalListsDoNotShowIsUncertain() {
        etcd.changeFailure = failure(Kind.TIMED_OUT);
        etcd.changesTakeEffect = false;
        etcd.canReadThroughQuorum = false;
        assertInstanceOf(Uncertain.class, apply(REMOVE_3));
        assertTrue(etcd.log.contains("10.0.0.2 list through quorum"));
        assertTrue(etcd.log.contains("10.0.0.3 list through quorum"));
    }

    @Test
    void aChangeAfterWhichQuorumIsGoneIsUncertainUnlessALocalListShowsIt() {
        etcd.changeFailure = failure(Kind.BROKEN);
        etcd.beforeChange = () -> etcd.quorum = false;
        etcd.changesTakeEffect = false;
        assertInstanceOf(Uncertain.class, apply(REMOVE_3));
        etcd.quorum = true;
        etcd.changesTakeEffect = true;
        assertInstanceOf(Changed.class, apply(REMOVE_3));
    }

    @Test
    void isUncertainIfNobodyCanBeAskedAfterwards() {
        etcd.changeFailure = failure(Kind.TIMED_OUT);
        etcd.beforeChange = () -> etcd.mute.addAll(List.of("10.0.0.1", "10.0.0.2", "10.0.0.3"));
        Uncertain outcome = assertInstanceOf(Uncertain.class, apply(REMOVE_3));
        assertTrue(outcome.detail().contains("no member list could be read"), outcome.detail());
    }

    @Test
    void aLearnerThatIsGoneIsNotPromoted() {
        etcd.put(learner(4));
        etcd.changeFailure = failure(Kind.NOT_FOUND);
        etcd.changesTakeEffect = false;
        etcd.beforeChange = () -> etcd.members.remove(learner(4).id());
        assertInstanceOf(Overtaken.class, apply(new Promote(learner(4))));
    }

    @Test
    void v2sRefusalWithoutAReasonIsRefusedOnceTheListsDoNotShowIt() {
        etcd.canReadThroughQuorum = false;
        etcd.changesTakeEffect = false;
        etcd.changeFailure = failure(Kind.REFUSED_WITHOUT_REASON);
        assertRefused(apply(ADD_4));
    }

    @Test
    void aLockThatCannotBeReleasedDoesNotChangeTheOutcome() {
        etcd.unlockFailure = failure(Kind.TIMED_OUT);
        assertInstanceOf(Changed.class, apply(ADD_4));
    }

    @Test
    void aCancelledChangeIsNeverSent() {
        LockedMembershipChange change = change(REMOVE_3, etcd.view(), etcd.voters());
        etcd.afterLock = () -> assertTrue(change.abandon());
        assertNotSent("REFUSED", run(change));
    }

    @Test
    void aSentChangeCannotBeCancelled() {
        LockedMembershipChange change = change(REMOVE_3, etcd.view(), etcd.voters());
        etcd.beforeChange = () -> assertFalse(change.abandon());
        assertInstanceOf(Changed.class, run(change));
    }

    @Test
    void nothingIsAddedIfAVoterFreezesBetweenTheDecisionAndTheChange() {
        etcd.afterLock = () -> etcd.frozen.add("10.0.0.3");
        assertNotSent("REFUSED", apply(ADD_4), "m3 stopped answering before the change");
        etcd.frozen.clear();
        assertNotSent("REFUSED", apply(ADD_VOTER), "m3 stopped answering before the change");
    }

    @Test
    void nobodyIsRemovedAsDeadWhoAnswersAgainBeforeTheChange() {
        ClusterView before = seeing(new PeerState.NotServing());
        assertNotSent("REFUSED", run(change(REMOVE_3, before, etcd.voters())), "answers again");
    }

    @Test
    void nothingIsChangedThroughTheNextVoterIfTheLeaderFreezesBeforeTheLock() {
        etcd.put(learner(4));
        ClusterView basis = etcd.view();
        List<EtcdEndpoint> via = etcd.voters();
        etcd.frozen.add("10.0.0.1");
        for (MembershipChange change :
                List.of(new Add(PeerUrl.parse("http://10.0.0.5:2380"), false), REMOVE_3, new Promote(learner(4)))) {
            assertRefused(run(change(change, basis, via)));
        }
        assertEquals(basis.members(), etcd.list());
        assertTrue(etcd.log.contains("10.0.0.2 lock"));
    }

    @ParameterizedTest
    @CsvSource({"remove", "update"})
    void theChangedMemberNeedNotAnswerAnyMore(String kind) {
        etcd.afterLock = () -> etcd.frozen.add("10.0.0.3");
        assertInstanceOf(Changed.class, apply(prepare(kind)));
    }

    @Test
    void allVotersAreProbedOnceUnderTheLock() {
        etcd.afterLock = () -> assertEquals(List.of(), etcd.probes);
        etcd.beforeChange = () -> assertEquals(List.of("10.0.0.1", "10.0.0.2", "10.0.0.3"), etcd.probes);
        assertInstanceOf(Changed.class, apply(ADD_4));
    }

    @Test
    void aVoterThatLostItsQuorumDoesNotCount() {
        PeerState without =
                Samples.serving(FakeEtcd.CLUSTER, voter(1).id(), etcd.list(), Optional.empty(), false, false);
        for (PeerState state : List.of(without, new PeerState.NotServing())) {
            etcd.probe = Optional.of(state);
            assertNotSent("REFUSED", apply(ADD_4));
        }
    }

    @Test
    void theMembersOfAnotherClusterDoNotCountWhateverTheirIds() {
        etcd.probed = new ClusterId(8);
        assertNotSent("REFUSED", apply(ADD_4));
    }

    @Test
    void isOvertakenIfAnotherClusterWithTheSameMembersAnswersUnderTheLock() {
        etcd.afterLock = () -> etcd.listed = new ClusterId(8);
        assertNotSent("OVERTAKEN", apply(REMOVE_3));
    }

    @Test
    void theListOfAnotherClusterDoesNotProveAChange() {
        etcd.changeFailure = failure(Kind.TIMED_OUT);
        etcd.beforeChange = () -> etcd.listed = new ClusterId(8);
        assertInstanceOf(Uncertain.class, apply(REMOVE_3));
    }

    @Test
    void aMemberThatOnlyThisNodeCannotReachIsNotRemoved() {
        Remove isolated = new Remove(voter(3), true);
        etcd.heard = Set.of(voter(2).id(), voter(3).id());
        assertRefused(applyWithoutThird(isolated), "only this node cannot reach it");
        etcd.heard = Set.of(voter(2).id());
        assertInstanceOf(Changed.class, applyWithoutThird(isolated));
    }

    @Test
    void aVoterWithoutAKnownEndpointCountsAsUnhealthy() {
        assertNotSent("REFUSED", run(change(ADD_4, etcd.view(), List.of(endpoint(1), endpoint(2)))));
    }

    @Test
    void noVoterIsAddedIfTheServingOnesWouldBeTooFew() {
        assertNotSent("REFUSED", applyWithoutThird(ADD_VOTER), "quorum");
        assertNotSent("REFUSED", applyWithoutThird(new Remove(voter(2))));
        assertInstanceOf(Changed.class, applyWithoutThird(ADD_4));
    }

    @Test
    void aClusterOfOneGrowsByAVoter() {
        etcd = new FakeEtcd(1);
        assertInstanceOf(Changed.class, apply(ADD_VOTER));
    }

    @Test
    void aLearnerBesideASingleVoterIsPromotedOnlyWhileItServes() {
        etcd = new FakeEtcd(1);
        etcd.put(learner(2));
        etcd.frozen.add("10.0.0.2");
        Promote promote = new Promote(learner(2));
        assertRefused(apply(promote));
        assertEquals(List.of(voter(1), learner(2)), etcd.list());
        etcd.frozen.clear();
        assertInstanceOf(Changed.class, apply(promote));
    }

    @ParameterizedTest
    @CsvSource({"paused, 2, 60000 ms old", "paused, 1, lock may have expired", "suspended, 2, 60000 ms old"})
    void changesNothingIfTheProbeOrTheLockIsTooOld(String process, int afterReadings, String reason) {
        // The monotonic clock may stop while a machine is suspended.
        LongSupplier nanos = process.equals("suspended") ? () -> 0 : aMinuteAfter(afterReadings, TimeUnit.NANOSECONDS);
        LongSupplier millis =
                process.equals("suspended") ? aMinuteAfter(afterReadings, TimeUnit.MILLISECONDS) : () -> 0;
        FakeClock clock = new FakeClock() {
            @Override
            public long nanoTime() {
                return nanos.getAsLong();
            }

            @Override
            public Instant wallClock() {
                return Instant.ofEpochMilli(millis.getAsLong());
            }
        };
        assertNotSent("REFUSED", clock.run(() -> apply(REMOVE_3)), reason);
    }

    /** A clock that jumps ahead by a minute after this number of readings. */
    private static LongSupplier aMinuteAfter(int readings, TimeUnit unit) {
        AtomicInteger read = new AtomicInteger();
        return () -> read.getAndIncrement() < readings ? 0 : unit.convert(1, TimeUnit.MINUTES);
    }

    private MembershipChange prepare(String kind) {
        if (kind.equals("promote")) {
            etcd.put(learner(4));
            return new Promote(learner(4));
        }
        return Objects.requireNonNull(
                Map.<String, MembershipChange>of("add", ADD_4, "remove", REMOVE_3, "update", MOVE_3)
                        .get(kind));
    }

    /** Applies a change while the third member hangs. It already hung when the change was decided. */
    private ChangeOutcome applyWithoutThird(MembershipChange change) {
        etcd.frozen.add("10.0.0.3");
        return run(change(change, seeing(new PeerState.Silent("hangs")), List.of(endpoint(1), endpoint(2))));
    }

    /** The cluster with the third member in that state. */
    private ClusterView seeing(PeerState third) {
        ClusterView view = etcd.view();
        Map<MemberId, PeerState> states = new HashMap<>(view.states());
        states.put(new MemberId(3), third);
        return new ClusterView(view.id(), view.members(), view.leader(), states, Set.of());
    }

    private ChangeOutcome apply(MembershipChange change) {
        return run(change(change, etcd.view(), etcd.voters()));
    }

    private LockedMembershipChange change(MembershipChange change, ClusterView basis, List<EtcdEndpoint> via) {
        return new LockedMembershipChange(etcd.context(), change, basis, via);
    }

    /** Also asserts that no change was sent, and that no lock is left. */
    private void assertNotSent(String expected, ChangeOutcome outcome, String... details) {
        assertOutcome(expected, outcome, details);
        etcd.log.forEach(call -> assertTrue(call.matches("\\S+ (list.*|lock|unlock)"), call));
        assertEquals(Optional.empty(), etcd.lockHolder);
    }

    /** Asserts a temporary refusal with these reasons. */
    static void assertRefused(ChangeOutcome outcome, String... reasons) {
        assertOutcome("REFUSED", outcome, reasons);
    }

    private static void assertOutcome(String expected, ChangeOutcome outcome, String... details) {
        boolean permanent = outcome instanceof Refused refused && refused.permanent();
        assertEquals(expected, permanent ? "PERMANENT" : outcome.kind().name(), outcome.detail());
        List.of(details).forEach(detail -> assertTrue(outcome.detail().contains(detail), outcome.detail()));
    }

    static ChangeOutcome run(ChangeAttempt attempt) {
        CompletableFuture<ChangeOutcome> outcome = attempt.run().toCompletableFuture();
        assertTrue(outcome.isDone());
        return outcome.join();
    }
}
