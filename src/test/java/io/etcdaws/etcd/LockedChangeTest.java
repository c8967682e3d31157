package io.etcdaws.etcd;

import static io.etcdaws.etcd.FakeEtcd.endpoint;
import static io.etcdaws.etcd.FakeEtcd.member;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.etcdaws.Samples;
import io.etcdaws.etcd.ChangeOutcome.Changed;
import io.etcdaws.etcd.ChangeOutcome.Overtaken;
import io.etcdaws.etcd.ChangeOutcome.Refused;
import io.etcdaws.etcd.ChangeOutcome.Uncertain;
import io.etcdaws.etcd.EtcdClient.Lock;
import io.etcdaws.etcd.EtcdException.Kind;
import io.etcdaws.membership.ClusterId;
import io.etcdaws.membership.ClusterView;
import io.etcdaws.membership.Endpoint;
import io.etcdaws.membership.Member;
import io.etcdaws.membership.MemberId;
import io.etcdaws.membership.MembershipChange;
import io.etcdaws.membership.MembershipChange.Add;
import io.etcdaws.membership.MembershipChange.Promote;
import io.etcdaws.membership.MembershipChange.Remove;
import io.etcdaws.membership.MembershipChange.Update;
import io.etcdaws.membership.PeerState;
import io.etcdaws.membership.PeerUrl;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

class LockedChangeTest {
    private static final Add ADD_4 = new Add(PeerUrl.parse("http://10.0.0.4:2380"), true);
    private static final Remove REMOVE_3 = new Remove(member(3, false));
    private static final Update MOVE_3 = new Update(member(3, false), PeerUrl.parse("http://10.0.0.9:2380"));

    private static final Duration LAST_LOOK = Duration.ofSeconds(2);

    private final Set<Lock> unreleased = ConcurrentHashMap.newKeySet();
    private FakeEtcd etcd = new FakeEtcd(3);
    private final List<Duration> pauses = new ArrayList<>();

    @Test
    void readsLocksReadsAgainChangesAndUnlocks() {
        Changed outcome = assertInstanceOf(Changed.class, apply(ADD_4));
        assertEquals(4, outcome.after().size());
        assertEquals(
                List.of(
                        "10.0.0.1 list",
                        "10.0.0.1 lock",
                        "10.0.0.1 list through quorum",
                        "10.0.0.1 add 10.0.0.4 as learner",
                        "10.0.0.1 unlock"),
                etcd.log);
        assertFalse(pauses.contains(LockedChange.LONGER_THAN_AN_ELECTION));
    }

    @Test
    void removesTheLeaderThroughAnotherMemberAfterItTransferredTheLeadership() {
        assertInstanceOf(Changed.class, apply(new Remove(member(1, false))));
        assertEquals(
                List.of(
                        "10.0.0.1 list",
                        "10.0.0.2 list",
                        "10.0.0.2 lock",
                        "10.0.0.2 list through quorum",
                        "10.0.0.1 transfer to 2",
                        "10.0.0.2 remove 1",
                        "10.0.0.2 unlock"),
                etcd.log);
    }

    @Test
    void doesNotReadBackFromTheMemberThatItRemoves() {
        etcd.changeFailure = failure(Kind.TIMED_OUT);
        assertInstanceOf(Changed.class, apply(new Remove(member(1, false))));
        assertTrue(etcd.log.contains("10.0.0.3 list through quorum"), etcd.log.toString());
        assertFalse(etcd.log.contains("10.0.0.1 list through quorum"), etcd.log.toString());
    }

    @Test
    void correctsThePeerUrlOfAVoterAsItChangesAnythingElse() {
        Changed outcome = assertInstanceOf(Changed.class, apply(MOVE_3));
        assertTrue(outcome.after().stream().anyMatch(it -> it.peerUrls().equals(List.of(MOVE_3.peerUrl()))));
        assertEquals(
                List.of(
                        "10.0.0.1 list",
                        "10.0.0.1 lock",
                        "10.0.0.1 list through quorum",
                        "10.0.0.1 update 3 to 10.0.0.9",
                        "10.0.0.1 unlock"),
                etcd.log);
    }

    @Test
    void aPeerUrlIsInEffectOnlyAloneAndExactlySpelt() {
        etcd.changeFailure = failure(Kind.TIMED_OUT);
        assertInstanceOf(Changed.class, apply(MOVE_3));
        etcd.put(member(3, false));
        etcd.changesTakeEffect = false;
        assertRefused(apply(MOVE_3));
        Member three = member(3, false);
        etcd.beforeChange = () -> etcd.put(new Member(
                three.id(),
                three.name(),
                List.of(MOVE_3.peerUrl(), three.peerUrls().get(0)),
                three.clientUrls(),
                false));
        assertInstanceOf(Overtaken.class, apply(MOVE_3));
    }

    @Test
    void aLearnersPeerUrlIsNeverChanged() {
        etcd.put(member(4, true));
        Update asListed = new Update(member(4, true), MOVE_3.peerUrl());
        Update mistaken = new Update(member(4, false), MOVE_3.peerUrl());
        for (Update update : List.of(asListed, mistaken)) {
            assertRefusedForGood(apply(update));
        }
        assertEquals(List.of(), etcd.log);
    }

    @Test
    void aMemberThatWasDemotedMeanwhileIsNotMoved() {
        etcd.afterLock = () -> etcd.put(member(3, true));
        assertInstanceOf(Overtaken.class, apply(MOVE_3));
        assertEquals(member(3, true), etcd.members.get(member(3, true).id()));
    }

    @Test
    void noPeerUrlIsChangedUnlessTheOthersAreAQuorumOfAllVoters() {
        assertRefused(applyWithoutThird(new Update(member(2, false), MOVE_3.peerUrl())), "quorum");
        assertInstanceOf(Changed.class, applyWithoutThird(MOVE_3));
    }

    @Test
    void movesAMemberThatNoLongerAnswersAtItsListedUrl() {
        etcd.afterLock = () -> etcd.frozen.add("10.0.0.3");
        assertInstanceOf(Changed.class, apply(MOVE_3));
    }

    @Test
    void reportsAllStepsInOrderIncludingSkippedOnes() {
        List<String> steps = List.of("locked", "compared", "transferred", "checked", "sent", "read back", "unlocked");
        assertEquals(steps, stepsOf(() -> apply(ADD_4)));
        assertEquals(steps, stepsOf(() -> apply(new Remove(member(1, false)))));
        etcd.changeFailure = failure(Kind.TIMED_OUT);
        assertEquals(steps, stepsOf(() -> apply(new Remove(member(3, false)))));
    }

    private static List<String> stepsOf(Runnable work) {
        Logger logger = (Logger) LoggerFactory.getLogger(LockedChange.class);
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
        assertTrue(etcd.log.contains("10.0.0.2 remove 3"));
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
        assertRefusedForGood(apply(new Remove(member(1, false))));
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
        assertRefusedForGood(apply(REMOVE_3), "etcd-aws/membership-lock", "root role");
    }

    @Test
    void withoutQuorumThereIsNoLockAndNoChange() {
        etcd.lockFailure = failure(Kind.UNDECIDED);
        assertRefused(apply(REMOVE_3));
        assertFalse(etcd.log.contains("10.0.0.1 remove 3"));
    }

    @Test
    void aFullDatabaseBlocksOnlyChangesThatCouldCostTheQuorum() {
        etcd.lockFailure = failure(Kind.NO_SPACE);
        assertRefused(apply(REMOVE_3));
        assertRefused(apply(MOVE_3));
        assertRefused(apply(new Add(PeerUrl.parse("http://10.0.0.4:2380"), false)));

        assertInstanceOf(Changed.class, applyWithoutThird(REMOVE_3));
        assertInstanceOf(Changed.class, apply(ADD_4));
        etcd.put(member(4, true));
        assertInstanceOf(Changed.class, apply(new Promote(member(4, true))));
    }

    @Test
    void isOvertakenByAChangeThatHappenedBeforeTheLock() {
        etcd.afterLock = () -> etcd.put(member(9, true));
        Overtaken outcome = assertInstanceOf(Overtaken.class, apply(REMOVE_3));
        assertEquals(4, outcome.now().size());
        assertFalse(etcd.log.contains("10.0.0.1 remove 3"));
        assertTrue(etcd.log.contains("10.0.0.1 unlock"));
    }

    @Test
    void isOvertakenIfALearnerWasPromotedMeanwhile() {
        etcd.put(member(5, true));
        etcd.afterLock = () -> etcd.put(member(5, false));
        assertInstanceOf(Overtaken.class, apply(REMOVE_3));
    }

    @Test
    void aMemberThatStartedMeanwhileDoesNotOvertake() {
        etcd.put(new Member(member(3, false).id(), "", member(3, false).peerUrls(), List.of(), false));
        etcd.afterLock = () -> etcd.put(member(3, false));
        assertInstanceOf(Changed.class, apply(REMOVE_3));
    }

    @Test
    void isDoneIfSomebodyElseDidIt() {
        etcd.afterLock = () -> etcd.members.remove(member(3, false).id());
        assertInstanceOf(Changed.class, apply(REMOVE_3));
        assertFalse(etcd.log.contains("10.0.0.1 remove 3"));
    }

    @Test
    void aTimedOutChangeThatTookEffectIsSeenInAnotherMembersList() {
        etcd.changeFailure = failure(Kind.TIMED_OUT);
        Changed outcome = assertInstanceOf(Changed.class, apply(REMOVE_3));
        assertTrue(outcome.detail().contains("10.0.0.2"), outcome.detail());
        assertTrue(pauses.contains(LockedChange.LONGER_THAN_AN_ELECTION));
    }

    @Test
    void aTimedOutChangeThatAQuorumDoesNotKnowIsRefused() {
        etcd.changeFailure = failure(Kind.TIMED_OUT);
        etcd.changesTakeEffect = false;
        assertRefused(apply(REMOVE_3));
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
    void aDuplicateUrlIsLookedUpWithoutWaiting() {
        etcd.changeFailure = failure(Kind.DUPLICATE_URL);
        assertEquals(4, assertInstanceOf(Changed.class, apply(ADD_4)).after().size());
        assertFalse(pauses.contains(LockedChange.LONGER_THAN_AN_ELECTION));
    }

    @Test
    void anAddMistakenForARemovedMemberIsTriedAnotherTime() {
        etcd.changeFailure = failure(Kind.NOT_FOUND);
        etcd.changesTakeEffect = false;
        assertRefused(apply(ADD_4), "same second");
    }

    @Test
    void aMemberThatIsGoneAlreadyIsRemoved() {
        etcd.changeFailure = failure(Kind.NOT_FOUND);
        assertInstanceOf(Changed.class, apply(REMOVE_3));
    }

    @Test
    void aLearnerThatIsGoneIsNotPromoted() {
        etcd.put(member(4, true));
        etcd.changeFailure = failure(Kind.NOT_FOUND);
        etcd.changesTakeEffect = false;
        etcd.beforeChange = () -> etcd.members.remove(member(4, true).id());
        assertInstanceOf(Overtaken.class, apply(new Promote(member(4, true))));
    }

    @Test
    void aLearnerThatHasItsVoteAlreadyIsPromoted() {
        etcd.put(member(4, true));
        etcd.changeFailure = failure(Kind.NOT_A_LEARNER);
        assertInstanceOf(Changed.class, apply(new Promote(member(4, true))));
    }

    @Test
    void etcdsPlainRefusalsAreFinalAtOnce() {
        etcd.changesTakeEffect = false;
        for (Kind kind : List.of(Kind.NOT_NOW, Kind.CONNECTION_REFUSED, Kind.LEARNER)) {
            etcd.changeFailure = failure(kind);
            assertRefused(apply(ADD_4));
        }
        for (Kind kind : List.of(Kind.DENIED, Kind.UNSUPPORTED, Kind.INVALID)) {
            etcd.changeFailure = failure(kind);
            assertRefusedForGood(apply(ADD_4));
        }
        assertFalse(pauses.contains(LockedChange.LONGER_THAN_AN_ELECTION));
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
        LockedChange change = change(REMOVE_3, etcd.view(), etcd.voters());
        etcd.afterLock = () -> assertTrue(change.abandon());
        assertRefused(run(change));
        assertFalse(etcd.log.contains("10.0.0.1 remove 3"));
        assertTrue(etcd.log.contains("10.0.0.1 unlock"));
    }

    @Test
    void aSentChangeCannotBeCancelled() {
        LockedChange change = change(REMOVE_3, etcd.view(), etcd.voters());
        etcd.beforeChange = () -> assertFalse(change.abandon());
        assertInstanceOf(Changed.class, run(change));
    }

    @Test
    void nothingIsAddedIfAVoterFreezesBetweenTheDecisionAndTheChange() {
        for (boolean learner : List.of(true, false)) {
            etcd.frozen.clear();
            etcd.afterLock = () -> etcd.frozen.add("10.0.0.3");
            assertRefused(
                    apply(new Add(PeerUrl.parse("http://10.0.0.4:2380"), learner)),
                    "m3",
                    "stopped answering before the change");
        }
        assertEquals(3, etcd.members.size());
        assertEquals("10.0.0.1 unlock", etcd.log.get(etcd.log.size() - 1));
    }

    @Test
    void nobodyIsRemovedAsDeadWhoAnswersAgainBeforeTheChange() {
        ClusterView before = seeing(new PeerState.NotServing());
        assertRefused(run(change(REMOVE_3, before, etcd.voters())), "answers again");
        assertEquals(3, etcd.members.size());
    }

    @Test
    void nothingIsChangedThroughTheNextVoterIfTheLeaderFreezesBeforeTheLock() {
        etcd.put(member(4, true));
        ClusterView basis = etcd.view();
        List<Endpoint> via = etcd.voters();
        etcd.frozen.add("10.0.0.1");
        for (MembershipChange change : List.of(
                new Add(PeerUrl.parse("http://10.0.0.5:2380"), false), REMOVE_3, new Promote(member(4, true)))) {
            assertRefused(run(change(change, basis, via)));
        }
        assertEquals(basis.members(), etcd.list());
        assertTrue(etcd.log.contains("10.0.0.2 lock"));
    }

    @Test
    void aMemberThatFrozeIsRemoved() {
        etcd.afterLock = () -> etcd.frozen.add("10.0.0.3");
        assertInstanceOf(Changed.class, apply(REMOVE_3));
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
                Samples.serving(FakeEtcd.CLUSTER, member(1, false).id(), etcd.list(), Optional.empty(), false, false);
        for (PeerState state : List.of(without, new PeerState.NotServing())) {
            etcd.probe = Optional.of(() -> CompletableFuture.completedFuture(state));
            assertRefused(apply(ADD_4));
        }
        assertEquals(3, etcd.members.size());
    }

    @Test
    void theMembersOfAnotherClusterDoNotCountWhateverTheirIds() {
        etcd.probed = new ClusterId(8);
        assertRefused(apply(ADD_4));
        assertEquals(3, etcd.members.size());
    }

    @Test
    void isOvertakenIfAnotherClusterWithTheSameMembersAnswersUnderTheLock() {
        etcd.afterLock = () -> etcd.listed = new ClusterId(8);
        assertInstanceOf(ChangeOutcome.Overtaken.class, apply(REMOVE_3));
        assertEquals(3, etcd.members.size());
    }

    @Test
    void theListOfAnotherClusterDoesNotProveAChange() {
        etcd.changeFailure = failure(Kind.TIMED_OUT);
        etcd.beforeChange = () -> etcd.listed = new ClusterId(8);
        assertInstanceOf(Uncertain.class, apply(REMOVE_3));
    }

    @Test
    void aMemberThatOnlyThisNodeCannotReachIsNotRemoved() {
        Remove cutOff = new Remove(member(3, false), true);
        etcd.heard = Set.of(member(2, false).id(), member(3, false).id());
        assertRefused(applyWithoutThird(cutOff), "only this node cannot reach it");
        etcd.heard = Set.of(member(2, false).id());
        assertInstanceOf(Changed.class, applyWithoutThird(cutOff));
    }

    @Test
    void aVoterWithoutAKnownEndpointCountsAsUnhealthy() {
        assertRefused(run(change(ADD_4, etcd.view(), List.of(endpoint(1), endpoint(2)))));
        assertEquals(3, etcd.members.size());
    }

    @Test
    void noVoterIsAddedIfTheServingOnesWouldBeTooFew() {
        Add voter = new Add(PeerUrl.parse("http://10.0.0.4:2380"), false);
        assertRefused(applyWithoutThird(voter), "quorum");
        assertRefused(applyWithoutThird(new Remove(member(2, false))));
        assertEquals(3, etcd.members.size());
        assertInstanceOf(Changed.class, applyWithoutThird(ADD_4));
    }

    @Test
    void aClusterOfOneGrowsByAVoter() {
        etcd = new FakeEtcd(1);
        assertInstanceOf(Changed.class, apply(new Add(PeerUrl.parse("http://10.0.0.4:2380"), false)));
    }

    @Test
    void aLearnerBesideASingleVoterIsPromotedOnlyWhileItServes() {
        etcd = new FakeEtcd(1);
        etcd.put(member(2, true));
        etcd.frozen.add("10.0.0.2");
        Promote promote = new Promote(member(2, true));
        assertRefused(apply(promote));
        assertEquals(List.of(member(1, false), member(2, true)), etcd.list());
        etcd.frozen.clear();
        assertInstanceOf(Changed.class, apply(promote));
    }

    @Test
    void changesNothingIfTheProgramWasPausedAfterTheProbe() {
        // The results of the last probe are a minute old when they are read: voters may have failed since.
        assertRefused(run(in(new ElapsedTime(aMinuteAfter(2, TimeUnit.NANOSECONDS), () -> 0))), "60000 ms old");
        assertEquals(3, etcd.members.size());
        assertTrue(etcd.log.contains("10.0.0.1 unlock"), etcd.log.toString());
    }

    @Test
    void changesNothingIfTheLockMayHaveExpired() {
        assertRefused(
                run(in(new ElapsedTime(aMinuteAfter(1, TimeUnit.NANOSECONDS), () -> 0))), "lock may have expired");
        assertEquals(3, etcd.members.size());
    }

    @Test
    void nothingIsChangedAfterTheMachineWasSuspendedThoughItsMonotonicClockStoodStill() {
        assertRefused(run(in(new ElapsedTime(() -> 0, aMinuteAfter(2, TimeUnit.MILLISECONDS)))), "60000 ms old");
        assertEquals(3, etcd.members.size());
    }

    /** A clock that jumps ahead by a minute after this number of readings. */
    private static LongSupplier aMinuteAfter(int readings, TimeUnit unit) {
        AtomicInteger read = new AtomicInteger();
        return () -> read.getAndIncrement() < readings ? 0 : unit.convert(1, TimeUnit.MINUTES);
    }

    private LockedChange in(ElapsedTime time) {
        Pause pause = new Pause() {
            @Override
            public CompletionStage<Void> of(Duration duration) {
                return pause(duration);
            }

            @Override
            public ElapsedTime elapsedTime() {
                return time;
            }
        };
        return new LockedChange(etcd, pause, "me", REMOVE_3, etcd.view(), etcd.voters(), LAST_LOOK, unreleased);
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

    private LockedChange change(MembershipChange change, ClusterView basis, List<Endpoint> via) {
        return new LockedChange(etcd, this::pause, "me", change, basis, via, LAST_LOOK, unreleased);
    }

    /** Asserts a temporary refusal with these reasons. */
    private static void assertRefused(ChangeOutcome outcome, String... reasons) {
        assertRefused(outcome, false, reasons);
    }

    private static void assertRefusedForGood(ChangeOutcome outcome, String... reasons) {
        assertRefused(outcome, true, reasons);
    }

    private static void assertRefused(ChangeOutcome outcome, boolean permanent, String... reasons) {
        Refused refused = assertInstanceOf(Refused.class, outcome);
        assertEquals(permanent, refused.permanent(), refused.detail());
        List.of(reasons).forEach(reason -> assertTrue(refused.detail().contains(reason), refused.detail()));
    }

    private static ChangeOutcome run(LockedChange change) {
        CompletableFuture<ChangeOutcome> outcome = change.run().toCompletableFuture();
        assertTrue(outcome.isDone());
        return outcome.join();
    }

    private CompletableFuture<Void> pause(Duration duration) {
        pauses.add(duration);
        return CompletableFuture.runAsync(() -> {}, Runnable::run);
    }

    private static Optional<EtcdException> failure(Kind kind) {
        return Optional.of(new EtcdException(kind, "etcd says " + kind));
    }
}
