package io.etcdaws.membership.rules.lifecycle;

import io.etcdaws.membership.rules.decision.Decision;
import io.etcdaws.membership.rules.decision.Rule;
import io.etcdaws.model.Observation;
import io.etcdaws.model.PeerState;
import io.etcdaws.model.aws.AttachedVolume;
import io.etcdaws.model.aws.LifecycleTransition;
import io.etcdaws.model.aws.TerminationNotice;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Decides when the volume with etcd's data outlives this instance. A voter's volume stays until its node releases it, so an instance that ends without
 * the node's consent loses no write.
 */
public final class DataVolumeRules {
    /** What a node waits for once it has released its instance, or if no hook holds that instance. */
    public static final String TERMINATION = "EC2 to terminate this instance";

    private DataVolumeRules() {}

    /** A launch that fails before the vote keeps nothing. Neither does an instance that ends, and that no hook holds any more. */
    public static boolean keeps(Observation seen) {
        boolean ends = seen.notice().filter(TerminationNotice::isCertain).isPresent()
                && !seen.waitsAt(LifecycleTransition.TERMINATING);
        return seen.ownEtcd() instanceof PeerState.Serving own && !own.learner() && !ends;
    }

    /** Returns whether a decision says that this node's data is not needed. A cluster that is shut down into the warm pool still needs it. */
    public static boolean releases(Decision decision, Observation seen) {
        if (decision.reason().rule() == Rule.ENTER_WARM_POOL) {
            return seen.group().desiredCapacity() > 0;
        }
        boolean letsEnd = (decision instanceof Decision.CompleteLifecycle complete
                        && complete.transition() == LifecycleTransition.TERMINATING)
                || (decision instanceof Decision.Wait wait && wait.waitingFor().equals(TERMINATION));
        return letsEnd
                && seen.notice()
                        .filter(it -> it.kind() != TerminationNotice.Kind.WARM_POOL)
                        .isPresent();
    }

    /**
     * Returns the volumes with etcd's data that EC2 would delete. If the machine does not tell which have the data, any may.
     *
     * @param ofData the ids of the volumes with etcd's log and database, if both are known
     */
    public static List<AttachedVolume> atRisk(List<AttachedVolume> attached, Optional<Set<String>> ofData) {
        return attached.stream()
                .filter(volume -> !volume.kept() && ofData.stream().allMatch(ids -> ids.contains(volume.id())))
                .toList();
    }
}
