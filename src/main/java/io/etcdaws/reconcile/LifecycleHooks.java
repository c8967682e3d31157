package io.etcdaws.reconcile;

import io.etcdaws.aws.AwsFailure;
import io.etcdaws.membership.Group;
import io.etcdaws.membership.Leaving;
import io.etcdaws.membership.LifecycleState;
import io.etcdaws.membership.Node;
import io.etcdaws.membership.Notice;
import io.etcdaws.membership.Observation;
import io.etcdaws.membership.Transition;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** When the lifecycle hooks of this instance are extended, and when they are completed again. */
final class LifecycleHooks {
    private static final Logger log = LoggerFactory.getLogger(LifecycleHooks.class);

    /** The shortest timeout of a lifecycle hook is 30 s, and one heartbeat may fail. */
    static final Duration BETWEEN_HEARTBEATS = Duration.ofSeconds(10);

    /** By then, a round that holds the instance has sent its own heartbeat. */
    private static final Duration OVERDUE = Duration.ofSeconds(15);

    /** An instance continues within seconds after its lifecycle action is completed. If not, it is completed again. */
    private static final Duration UNTIL_COMPLETED_AGAIN = Duration.ofMinutes(1);

    private final Run run;
    private Instant extendedAt = Instant.MIN;
    private Instant completeAgainAt = Instant.MAX;

    LifecycleHooks(Run run) {
        this.run = run;
    }

    void beginRound() {
        if (!run.now().isBefore(completeAgainAt)) {
            completeAgainAt = Instant.MAX;
            run.change(situation -> situation.withHandled(Optional.empty()));
        }
    }

    /** Keeps the terminate hook from expiring while rounds fail, hang, or do something else. */
    void extendIfOverdue(Node self, Group group) {
        boolean completed = run.situation()
                .handled()
                .filter(state -> state.waitsAt(Transition.TERMINATING))
                .isPresent();
        if (isEnding() && !completed && Leaving.keepsInstance(group, run.decision()) && isUnextendedFor(OVERDUE)) {
            run.services()
                    .group()
                    .hold(self, group.name(), Transition.TERMINATING)
                    .whenComplete((done, failure) -> {
                        if (failure != null) {
                            log.warn(
                                    "cannot delay the termination of this instance: {}",
                                    AwsFailure.unwrap(failure).getMessage());
                        }
                    });
        }
    }

    boolean isHeartbeatDue() {
        return isUnextendedFor(BETWEEN_HEARTBEATS);
    }

    private boolean isUnextendedFor(Duration time) {
        return Duration.between(extendedAt, run.now()).compareTo(time) >= 0;
    }

    void extended() {
        extendedAt = run.now();
    }

    /** Also if no hook of this program waits: other hooks are not ours to complete. */
    void completed() {
        completeAgainAt = run.now().plus(UNTIL_COMPLETED_AGAIN);
        ignoreState();
    }

    /** The instance's present state needs no further action. */
    void ignoreState() {
        Optional<LifecycleState> present = run.observation().flatMap(Observation::lifecycle);
        run.change(situation -> situation.withHandled(present));
    }

    /** A pause, shortened to the next heartbeat if this instance is terminating. */
    Duration orHeartbeat(Duration pause) {
        return isEnding() && pause.compareTo(BETWEEN_HEARTBEATS) > 0 ? BETWEEN_HEARTBEATS : pause;
    }

    private boolean isEnding() {
        return run.situation()
                .notice()
                .filter(notice -> notice.kind() != Notice.Kind.AT_RISK)
                .isPresent();
    }
}
