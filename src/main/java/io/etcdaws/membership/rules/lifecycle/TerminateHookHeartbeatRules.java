package io.etcdaws.membership.rules.lifecycle;

import io.etcdaws.membership.rules.decision.Decision;
import io.etcdaws.membership.rules.decision.Decision.AboutPeersFile;
import io.etcdaws.membership.rules.decision.Decision.ChangeMembership;
import io.etcdaws.membership.rules.decision.Decision.CompareFirst;
import io.etcdaws.membership.rules.decision.Decision.CompleteLifecycle;
import io.etcdaws.membership.rules.decision.Decision.HoldLifecycle;
import io.etcdaws.membership.rules.decision.Decision.SetAside;
import io.etcdaws.membership.rules.decision.Decision.StopEtcd;
import io.etcdaws.membership.rules.decision.Decision.TransferLeadership;
import io.etcdaws.membership.rules.decision.Decision.Wait;
import io.etcdaws.membership.rules.decision.Decision.WaitForOtherNode;
import io.etcdaws.membership.rules.decision.Decision.WriteTag;
import io.etcdaws.membership.rules.decision.DecisionReason;
import io.etcdaws.membership.rules.decision.Rule;
import io.etcdaws.model.LastSnapshotState;
import io.etcdaws.model.Observation;
import io.etcdaws.model.ScalingGroup;
import io.etcdaws.model.advice.Fix;
import io.etcdaws.model.aws.LifecycleHookState;
import io.etcdaws.model.aws.LifecycleTransition;
import io.etcdaws.model.aws.TerminationNotice;
import java.util.Optional;

/** Decides when the terminate hook of this instance is extended. */
public final class TerminateHookHeartbeatRules {
    private TerminateHookHeartbeatRules() {}

    /**
     * What the process knows between two rounds.
     *
     * @param group the group as it was seen last
     * @param last the last decision, which may be older than the notice
     */
    public record Known(
            Optional<TerminationNotice> notice,
            ScalingGroup group,
            LifecycleHookState hooks,
            LastSnapshotState snapshot,
            Optional<Decision> last) {}

    /**
     * Returns whether the terminate hook is extended between rounds. It is extended until a round releases the instance, so that a full disk or
     * another failure cannot cost the data.
     */
    public static boolean isExtended(Known known) {
        boolean leaves = known.notice().filter(TerminationNotice::isCertain).isPresent()
                || RootVolumeReplacementRules.isHeld(known.hooks());
        boolean dataMatters =
                known.group().desiredCapacity() > 0 || known.snapshot().possible();
        return leaves
                && dataMatters
                && !known.hooks().handled().contains(LifecycleTransition.TERMINATING)
                && known.last().filter(last -> releases(last, known.hooks())).isEmpty();
    }

    /**
     * Returns whether a decision releases this instance. A restore on another node may be waiting for this instance to terminate. An instance
     * that only gets a new root volume is not released, and joins the restored cluster.
     */
    private static boolean releases(Decision decided, LifecycleHookState hooks) {
        Rule rule = decided.reason().rule();
        return switch (decided) {
            case CompleteLifecycle(var transition, var _) -> transition == LifecycleTransition.TERMINATING;
            case HoldLifecycle _ -> rule == Rule.ENTER_WARM_POOL;
            case AboutPeersFile _,
                    ChangeMembership _,
                    TransferLeadership _,
                    SetAside _,
                    StopEtcd _,
                    WriteTag _,
                    Wait _,
                    WaitForOtherNode _,
                    CompareFirst _ ->
                rule == Rule.ENTER_WARM_POOL
                        || (rule == Rule.RESTORE_SNAPSHOT && !RootVolumeReplacementRules.isHeld(hooks));
        };
    }

    /**
     * Returns whether this node counts on the hook, although it does not hold the instance yet. The group's answer may be much older than the
     * notice.
     */
    public static boolean isAwaited(Observation seen) {
        boolean byGroup = seen.notice()
                .filter(notice -> notice.isCertain() && notice.kind() != TerminationNotice.Kind.INTERRUPTED)
                .isPresent();
        LifecycleHookState hooks = seen.hooks();
        return byGroup && (hooks.isTerminateHookAhead() || (seen.isExpected() && !hooks.terminateHookMissing()));
    }

    /**
     * Returns whether this instance lasts if its member waits: a hook may delay its end, or that end is only a risk. A notice of the warm pool may be
     * outdated, because the instance may have just left the pool.
     */
    public static boolean canWait(Observation seen) {
        return seen.notice()
                .filter(notice -> switch (notice.kind()) {
                    case INTERRUPTED -> false;
                    case AT_RISK -> true;
                    case TERMINATING -> seen.waitsAt(LifecycleTransition.TERMINATING) || isAwaited(seen);
                    case WARM_POOL ->
                        seen.waitsAt(LifecycleTransition.TERMINATING) || isAwaited(seen) || seen.isExpected();
                })
                .isPresent();
    }

    /** Returns whether AWS should confirm that the group has the hook, because this instance is expected to wait at it next. */
    public static boolean needsConfirmation(Observation seen) {
        return seen.hooks().isTerminateHookAhead() || isAwaited(seen);
    }

    /** Waits, and extends the hook meanwhile if it holds this instance. */
    public static Decision waitAndExtend(String waitingFor, Fix fix, DecisionReason reason, Observation observation) {
        return observation.waitsAt(LifecycleTransition.TERMINATING)
                ? new HoldLifecycle(LifecycleTransition.TERMINATING, waitingFor, fix, reason)
                : Wait.untilSafe(waitingFor, fix, reason);
    }
}
