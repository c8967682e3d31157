package io.etcdaws.membership.round;

import static io.etcdaws.Samples.M0;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.Samples;
import io.etcdaws.membership.change.ChangeOutcome;
import io.etcdaws.membership.change.MembershipChanger.Apply;
import io.etcdaws.membership.observe.GroupScanner;
import io.etcdaws.membership.observe.GroupScanner.Scan;
import io.etcdaws.model.DataDirectory;
import io.etcdaws.model.ScalingGroup;
import io.etcdaws.model.etcd.InitialCluster.State;
import io.etcdaws.platform.ExitCode;
import io.etcdaws.platform.aws.AwsCallException.Kind;
import io.etcdaws.platform.config.ReconcileSettings.Mode;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests the order and timing of the steps in a run. */
class ReconcilerRoundsTest extends ReconcilerFixture {
    private static final Duration LONG = Duration.ofMinutes(1);
    private static final ChangeOutcome CHANGED = new ChangeOutcome.Changed(List.of(), "added");

    private static ChangeOutcome refused(boolean permanent) {
        return new ChangeOutcome.Refused("unhealthy cluster", permanent);
    }

    @BeforeEach
    void acceptTags() {
        groupActions.acceptsTags = true;
    }

    @Test
    void decidesAgainAfterPausesThatGrow() {
        ScalingGroup group = halfAGroup();
        start(group);
        for (Duration pause : PAUSES) {
            scannedAfter(pause, group);
        }
        expectPause(PAUSES.getLast());
        scanned(asMember());
        expectWrite(State.NEW);
    }

    @Test
    void readsTheDiskInEachRound() {
        ScalingGroup group = halfAGroup();
        start(group);
        files.data = DataDirectory.UNIDENTIFIED;
        files.peersFile = Optional.of(Samples.PEERS_FILE);
        scannedAfter(PAUSES.get(0), group);
        assertEnded(ExitCode.DONE, "does not need to change");
    }

    @Test
    void aGroupThatDoesNotShowThisInstanceIsAskedAgainAfterAPause() {
        start();
        scanFails(Kind.NOT_IN_GROUP);
        expectPause(PAUSES.get(0));
        scanFails(Kind.NOT_IN_GROUP);
        expectPause(PAUSES.get(1));
        scanned(asMember());
        expectWrite(State.NEW);
    }

    @Test
    void looksAgainAtOnceAfterAChangeAndWaitsBrieflyFromThenOn() {
        ScalingGroup half = halfAGroup();
        start(half);
        scannedAfter(PAUSES.get(0), half);
        expectPause(PAUSES.get(1));
        scanned(asJoiner());
        changeEnds(CHANGED);
        scanned(half);
        scannedAfter(PAUSES.get(0), half);
    }

    private static Stream<ChangeOutcome> undone() {
        return Stream.of(
                new ChangeOutcome.Overtaken(),
                new ChangeOutcome.Uncertain("timed out"),
                new ChangeOutcome.Locked("i-0000000b at 10.0.0.2"));
    }

    @ParameterizedTest
    @MethodSource("undone")
    void decidesAgainAfterAPauseWhenAChangeWasNotMade(ChangeOutcome outcome) {
        ScalingGroup group = asJoiner();
        start(group);
        for (int round = 0; round <= REFUSALS; round++) {
            changeEnds(outcome);
            scannedAfter(PAUSES.get(round), group);
        }
        assertEquals(List.of(), outcomes);
    }

    @Test
    void aSuccessfulChangeResetsTheRefusalCount() {
        ScalingGroup group = asJoiner();
        start(group);
        for (int refusal = 1; refusal < REFUSALS; refusal++) {
            changeEnds(refused(false));
            scannedAfter(REFUSAL_DELAY, group);
        }
        changeEnds(CHANGED);
        scanned(group);
        for (int refusal = 1; refusal < REFUSALS; refusal++) {
            changeEnds(refused(false));
            scannedAfter(REFUSAL_DELAY, group);
        }
        changeEnds(refused(false));
        assertEnded(ExitCode.ETCD_REFUSED, "unhealthy cluster");
    }

    @Test
    void aPermanentRefusalEndsTheRunAtOnce() {
        start(asJoiner());
        changeEnds(refused(true));
        assertEnded(ExitCode.ETCD_REFUSED, "unhealthy cluster");
    }

    @Test
    void aTimeoutReportsEtcdsRefusal() {
        start(asJoiner());
        expectPause(TIMEOUT.minusSeconds(1));
        changeEnds(refused(false));
        pass(Duration.ofSeconds(1));
        assertEnded(ExitCode.TIMED_OUT, "unhealthy cluster");
    }

    @Test
    void noRoundBeginsWhileTheDiskIsRead() {
        Queue<Runnable> reads = new ArrayDeque<>();
        disk = reads::add;
        ScalingGroup group = asMember();
        spawn(Mode.ONCE);
        reads.remove().run();
        identified();
        expectPause(LONG);
        assertEquals(1, reads.size());
        reads.remove().run();
        scanned(group);
        expectPause(LONG);
        assertEquals(1, reads.size());
        reads.remove().run();
        // The reconciler observes again after such a long pause.
        expectPause(PAUSES.get(0));
        reads.remove().run();
        scanned(group);
        expectPause(Duration.ofSeconds(1));
        reads.remove().run();
        expectWrite(State.NEW);
        assertTrue(reads.isEmpty());
    }

    @Test
    void noRoundBeginsWhileAnotherObservesAndItLooksAgainBeforeItFormsACluster() {
        start();
        Scan scan = aws.expectMessageClass(Scan.class);
        expectPause(LONG);
        aws.expectNoMessage(Duration.ZERO);
        ScalingGroup group = asMember();
        scan.replyTo().tell(new GroupScanner.Scanned(group, M0));
        scannedAfter(PAUSES.get(0), group);
        expectWrite(State.NEW);
    }

    @Test
    void noRoundBeginsWhileTheMembershipIsChanged() {
        ScalingGroup group = asJoiner();
        start(group);
        Apply apply = expectCheckAndChange();
        expectPause(LONG);
        aws.expectNoMessage(Duration.ZERO);
        apply.replyTo().tell(CHANGED);
        scanned(group);
    }
}
