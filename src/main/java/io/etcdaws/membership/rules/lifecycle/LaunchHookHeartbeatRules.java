package io.etcdaws.membership.rules.lifecycle;

import io.etcdaws.membership.rules.advice.UnfinishedRestore;
import io.etcdaws.model.ClusterFinder;
import io.etcdaws.model.ClusterTag;
import io.etcdaws.model.ClusterView;
import io.etcdaws.model.DecisionPolicy;
import io.etcdaws.model.EarlierBackup;
import io.etcdaws.model.FoundClusters;
import io.etcdaws.model.Observation;
import io.etcdaws.model.PeerState;
import io.etcdaws.model.ScalingGroup;
import io.etcdaws.model.aws.Instance;
import io.etcdaws.model.aws.InstanceId;
import io.etcdaws.model.aws.LifecycleTransition;
import java.util.Optional;

/**
 * Decides when the launch hook of this instance is extended: while the node waits for a restore, or runs one. A replacement would have to wait, too.
 * If a cluster may serve, the hook expires, so that the group replaces a node that fails to join.
 *
 * <p>Limit: the hook also expires if the node gets no answers from AWS for a whole timeout. A new node that finds both etcd ports
 * closed on all members takes the cluster for lost. If the cause is a wrong port in its settings, the group replaces that node only
 * at AWS's limit for the hook.
 */
public final class LaunchHookHeartbeatRules {
    private static final String RESTORING = "a restore has not finished";
    private static final String MAY_NEED_RESTORE = "the group's cluster is down, and may need a restore";

    private LaunchHookHeartbeatRules() {}

    /** Returns why the launch hook is extended, or empty if it is not. */
    public static Optional<String> whyExtended(Observation seen, DecisionPolicy policy) {
        if (!isWorthHolding(seen.group(), seen.self().id())) {
            return Optional.empty();
        }
        if (UnfinishedRestore.in(seen).isPresent()) {
            return Optional.of(RESTORING);
        }
        FoundClusters found = ClusterFinder.findApartFromAlarm(seen);
        if (found.serves() || mayServeUnseen(found, seen)) {
            return Optional.empty();
        }
        if (hasHadCluster(found, seen)) {
            return Optional.of(MAY_NEED_RESTORE);
        }
        if (policy.bootstrap().restoreFrom().isPresent() && seen.tag().isEmpty()) {
            return Optional.of("the group needs its first restore");
        }
        return seen.earlierBackup().ifKnown().map(backup -> switch (backup) {
            case EarlierBackup.Own _ -> MAY_NEED_RESTORE;
            case EarlierBackup.OfOtherGroups _ -> "the group may need the backup of another group";
        });
    }

    /**
     * Returns why the launch hook is extended, judging only by the group, or empty if it is not. A restore holds the local lock, so its own
     * node makes no observations.
     */
    public static Optional<String> whyExtended(ScalingGroup group, InstanceId self) {
        boolean restoring = group.clusterTag().flatMap(ClusterTag::restore).isPresent();
        return restoring && isWorthHolding(group, self) ? Optional.of(RESTORING) : Optional.empty();
    }

    /**
     * Returns whether the launch hook holds this instance, and the group still needs instances. A group that is shut down or deleted may wait
     * for the hook before it terminates the instance.
     */
    private static boolean isWorthHolding(ScalingGroup group, InstanceId self) {
        return group.desiredCapacity() > 0 && holds(group, self);
    }

    /** Returns whether the instance waits at the hook on its way into service, and not into the warm pool. */
    public static boolean holds(ScalingGroup group, InstanceId instance) {
        return group.find(instance)
                .filter(Instance::expected)
                .flatMap(Instance::lifecycle)
                .filter(state -> state.waitsAt(LifecycleTransition.LAUNCHING))
                .isPresent();
    }

    private static boolean hasHadCluster(FoundClusters found, Observation seen) {
        return seen.tag().filter(tag -> !tag.forming()).isPresent()
                || !found.ids().isEmpty()
                || seen.history().clusterSeen().isPresent();
    }

    /**
     * Returns whether the instances that this node cannot read may be a quorum. Without a member list, one is enough. An instance at the launch
     * hook does not count, because a healthy voter would have completed the hook.
     */
    public static boolean mayServeUnseen(FoundClusters found, Observation seen) {
        long unreadable = seen.otherInstances()
                .filter(other -> other.state().mayBeRunning() && !holds(seen.group(), other.id()))
                .flatMap(other -> seen.etcdOn(other).stream())
                .filter(PeerState::isUnknown)
                .count();
        int voters = found.view().map(view -> view.voters().size()).orElse(1);
        return unreadable >= ClusterView.quorumOf(voters);
    }
}
