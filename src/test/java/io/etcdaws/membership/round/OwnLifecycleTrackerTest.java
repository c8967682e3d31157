package io.etcdaws.membership.round;

import static io.etcdaws.Samples.SELF;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.membership.observe.TerminationNoticeWatcher;
import io.etcdaws.membership.round.ActionOutcome.Ending;
import io.etcdaws.membership.rules.Scene;
import io.etcdaws.membership.rules.decision.Decision;
import io.etcdaws.membership.rules.decision.Rule;
import io.etcdaws.model.Observation;
import io.etcdaws.model.aws.TerminationNotice;
import io.etcdaws.model.time.MonotonicTime;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Tests what the reconciler remembers about the notice and the hooks of its instance. */
class OwnLifecycleTrackerTest {
    private final Scene scene = Scene.running("a", "a leader, Terminating:Wait", "b voter");
    private final Observation seen = scene.observation();
    private final MonotonicTime now = seen.now();
    private ReconcilerState known = ReconcilerState.atStart(Optional.empty(), false);

    @Test
    void keepsTheLastNoticeWhileTheMetadataCannotBeRead() {
        var noticed = noticed(TerminationNotice.Kind.TERMINATING);
        assertEquals(noticed, noticed.after(new TerminationNoticeWatcher.NoticesUnknown("no token"), now));
    }

    @Test
    void aTransferCountsOnlyAfterItsSuccessAndOnlyForItsOwnNotice() {
        var move = new Decision.TransferLeadership(
                scene.view().members().get(1), scene.view(), Rule.LEAVE_CLUSTER.because("a reason"));
        noticed(TerminationNotice.Kind.AT_RISK);
        endRound(move, Ending.CONFLICT);
        assertFalse(known.lifecycle().forRules().transferred());
        endRound(move, Ending.PROGRESS);
        assertTrue(known.lifecycle().forRules().transferred());
        noticed(TerminationNotice.Kind.TERMINATING);
        assertFalse(known.lifecycle().forRules().transferred());
    }

    @Test
    void anAnswerAboutTheTerminateHookCountsOnlyInTheStateInWhichAwsWasAsked() {
        OwnLifecycleTracker tracker = known.lifecycle().after(Findings.in(seen));
        assertTrue(tracker.withoutTerminateHook(seen.lifecycle()).hooks().terminateHookMissing());
        assertFalse(tracker.withoutTerminateHook(Optional.empty()).hooks().terminateHookMissing());
    }

    private TerminationNoticeTracker noticed(TerminationNotice.Kind kind) {
        var event = new TerminationNoticeWatcher.Noticed(Optional.of(new TerminationNotice(kind, "a notice")));
        TerminationNoticeTracker notices = TerminationNoticeTracker.NONE.after(event, now);
        known = known.noticed(new RoundObserver.Noticed(SELF, notices));
        return notices;
    }

    private void endRound(Decision decision, Ending ending) {
        known = known.decided(seen, decision, List.of(), known.history()).after(ending, now);
    }
}
