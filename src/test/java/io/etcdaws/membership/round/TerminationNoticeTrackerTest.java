package io.etcdaws.membership.round;

import static io.etcdaws.Samples.A;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.Samples;
import io.etcdaws.membership.observe.TerminationNoticeWatcher;
import io.etcdaws.membership.rules.decision.Decision;
import io.etcdaws.membership.rules.decision.Rule;
import io.etcdaws.model.MembershipChange.Remove;
import io.etcdaws.model.PeerState.NotServing;
import io.etcdaws.model.aws.TerminationNotice;
import io.etcdaws.platform.aws.AwsCallException.Kind;
import io.etcdaws.platform.config.ReconcileSettings.Mode;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Tests how periodic mode reacts to termination notices, also without AWS. */
class TerminationNoticeTrackerTest extends PeriodicFixture {
    @Test
    void aNoticeStartsARoundAtOnce() {
        converged();
        noticed(TerminationNotice.Kind.INTERRUPTED);
        pass(Duration.ZERO);
        scanned(THREE_TAGGED);
        assertEquals(new Remove(A), expectChange().change());
    }

    @Test
    void aNoticeDuringAnObservationCountsAtOnce() {
        converged();
        pass(INTERVAL);
        noticed(TerminationNotice.Kind.INTERRUPTED);
        scanned(THREE_TAGGED);
        assertEquals(2, rounds.size());
        changer.expectNoMessage(Duration.ZERO); // A status is not enough for a change.
        scanned(THREE_TAGGED);
        assertEquals(new Remove(A), expectChange().change());
    }

    private void assertWaitsToLeave() {
        Decision decision = last().decision().orElseThrow();
        assertEquals(Rule.LEAVE_CLUSTER, decision.reason().rule());
        changer.expectNoMessage(Duration.ZERO);
    }

    private void assertFailsWithoutAws() {
        scanFails(Kind.UNREACHABLE);
        assertTrue(last().failed());
        changer.expectNoMessage(Duration.ZERO);
    }

    @Test
    void anInterruptedSpotInstanceLeavesWithoutAws() {
        converged();
        noticed(TerminationNotice.Kind.INTERRUPTED);
        pass(Duration.ZERO);
        scanFails(Kind.UNREACHABLE);
        assertEquals(new Remove(A), expectChange().change());
    }

    @Test
    void anInterruptedSpotInstanceWithoutAwsStaysIfQuorumNeedsIt() {
        converged();
        noticed(TerminationNotice.Kind.INTERRUPTED);
        etcd.answer(2, new NotServing());
        etcd.answer(3, new NotServing());
        pass(Duration.ZERO);
        scanFails(Kind.UNREACHABLE);
        assertWaitsToLeave();
        pass(Duration.ofSeconds(10));
        scanFails(Kind.UNREACHABLE);
    }

    @Test
    void nothingElseIsDecidedOnAGroupThatIsRemembered() {
        converged();
        noticed(TerminationNotice.Kind.INTERRUPTED);
        endpoints = address -> {
            notices.tell(new TerminationNoticeWatcher.Noticed(Optional.empty()));
            return Samples.endpoint(address);
        };
        etcd.answer(3, new NotServing());
        pass(Duration.ZERO);
        assertFailsWithoutAws();
    }

    @Test
    void aTerminatingNodeWaitsUntilAwsAnswers() {
        converged();
        noticed(TerminationNotice.Kind.TERMINATING);
        pass(Duration.ZERO);
        assertFailsWithoutAws();
    }

    @Test
    void aNodeThatDoesNotKnowItsGroupWaitsUntilAwsAnswers() {
        start(Mode.PERIODIC);
        noticed(TerminationNotice.Kind.INTERRUPTED);
        assertFailsWithoutAws();
    }

    @Test
    void aNewNodeThatIsTerminatingDoesNotJoin() {
        asJoiner();
        start(Mode.PERIODIC);
        noticed(TerminationNotice.Kind.TERMINATING);
        scanned(THREE_TAGGED);
        assertWaitsToLeave();
    }

    @Test
    void aNoticeWhileADecisionIsCarriedOutStartsTheNextRoundRightAfterIt() {
        converged();
        scannedLater(THREE_TAGGED);
        noticed(TerminationNotice.Kind.INTERRUPTED);
        fileIsUnchanged();
        scanned(THREE_TAGGED);
        assertEquals(new Remove(A), expectChange().change());
    }

    @Test
    void anUnchangedNoticeStartsNoRound() {
        converged();
        for (int i = 0; i < 3; i++) {
            notices.tell(new TerminationNoticeWatcher.NoticesUnknown("no answer"));
            notices.tell(new TerminationNoticeWatcher.Noticed(Optional.empty()));
        }
        expectPause(INTERVAL);
    }
}
