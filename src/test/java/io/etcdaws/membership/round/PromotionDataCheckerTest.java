package io.etcdaws.membership.round;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.etcdaws.OneThread;
import io.etcdaws.membership.rules.Scene;
import io.etcdaws.membership.rules.comparison.Comparisons;
import io.etcdaws.model.ActionResults;
import io.etcdaws.model.Observation;
import io.etcdaws.model.PromotionCheckResult;
import io.etcdaws.platform.config.ReconcileSettings.Mode;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.actor.typed.ActorRef;
import org.junit.jupiter.api.Test;

/** Tests that one comparison runs at a time, and that each builds on the one before. */
class PromotionDataCheckerTest extends ActorFixture {
    private static final Duration LONG_ENOUGH = Duration.ofMinutes(1);

    private final Scene scene = Scene.running("a", "a leader", "b voter", "c learner");
    private final TestProbe<Observation> begun = OneThread.KIT.createTestProbe();
    private final TestProbe<PromotionCheckResult> checks = OneThread.KIT.createTestProbe();
    private final Semaphore mayEnd = new Semaphore(0);

    @Test
    void dropsRequestsDuringAComparisonAndThoseThatHaveMissedItsResult() {
        comparer = Optional.of((seen, view) -> {
            begun.ref().tell(seen);
            mayEnd.acquireUninterruptibly();
            return Comparisons.of(view.voters(), List.of());
        });
        ActorRef<PromotionDataChecker.Command> checker =
                spawn(PromotionDataChecker.create(ports(Mode.PERIODIC), actuators(), checks.ref()));
        Observation first = knowing(PromotionCheckResult.NONE);
        checker.tell(new PromotionDataChecker.Compare(first, scene.view()));
        checker.tell(new PromotionDataChecker.Compare(first, scene.view()));
        mayEnd.release(3);
        PromotionCheckResult check = checks.receiveMessage(LONG_ENOUGH);

        Observation informed = knowing(check);
        checker.tell(new PromotionDataChecker.Compare(first, scene.view()));
        checker.tell(new PromotionDataChecker.Compare(informed, scene.view()));
        assertEquals(List.of(first, informed), begun.receiveSeveralMessages(2, LONG_ENOUGH));
    }

    private Observation knowing(PromotionCheckResult check) {
        Observation seen = scene.observation();
        return seen.with(ActionResults.NONE.afterSettling().with(check));
    }
}
