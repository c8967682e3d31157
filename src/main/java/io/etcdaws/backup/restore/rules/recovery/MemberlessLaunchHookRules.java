package io.etcdaws.backup.restore.rules.recovery;

import io.etcdaws.membership.rules.lifecycle.LaunchHookHeartbeatRules;
import io.etcdaws.model.ClusterFinder;
import io.etcdaws.model.Observation;
import io.etcdaws.model.PeerState;
import io.etcdaws.model.aws.InstanceState;
import io.etcdaws.model.aws.LifecycleState;
import io.etcdaws.model.time.MonotonicTime;
import java.time.Duration;
import java.time.Instant;
import java.util.List;

/**
 * Decides whether a node without a member completes its launch hook. A small group replaces an impaired instance only when the last
 * replacement is in service. That replacement waits for the recovery, and the recovery waits until the impaired instance is terminated.
 *
 * <p>The hook also keeps an update from going on with nodes that cannot reach the members. So silence alone is not enough.
 */
public record MemberlessLaunchHookRules(Observation seen) {
    /** An outage must last this long, which is longer than an election or a restart of etcd. */
    private static final Duration OUTAGE = Duration.ofMinutes(1);

    /** Returns whether this node's launch hook may keep the group from replacing an instance. */
    public boolean isPossible() {
        return LaunchHookHeartbeatRules.holds(seen.group(), seen.self().id())
                && AutomaticRecoveryRules.isDown(seen)
                && seen.pause().isEmpty()
                && seen.group().desiredCapacity() > 0
                && !silent().isEmpty();
    }

    public boolean hasLasted(MonotonicTime since) {
        return seen.hasPassed(OUTAGE, since);
    }

    /** Returns whether the silent instances may be a quorum. In that case, only the end of the signs of life shows that they do not serve. */
    public boolean needsSigns() {
        return LaunchHookHeartbeatRules.mayServeUnseen(ClusterFinder.findApartFromAlarm(seen), seen);
    }

    /** Returns whether the group's cluster has written signs of life, and has stopped. {@code now} must come from the same clock as the signs. */
    public boolean haveEnded(LastSignsOfLife life, Instant now) {
        return life.latest()
                .filter(sign -> seen.tag().orElseThrow().names(sign.cluster()))
                .filter(sign -> sign.at().plus(OUTAGE).isBefore(now))
                .isPresent();
    }

    public String describe() {
        return "the cluster is down, and these instances do not answer: " + String.join(", ", silent())
                + ". This node completes its launch hook, so that the group can replace them if they are impaired";
    }

    private List<String> silent() {
        return seen.otherInstances()
                .filter(it -> it.state() == InstanceState.RUNNING)
                .filter(it -> it.lifecycle().filter(LifecycleState::isInService).isPresent())
                .filter(it -> seen.etcdOn(it)
                        .filter(PeerState.Silent.class::isInstance)
                        .isPresent())
                .map(it -> it.id().value())
                .toList();
    }
}
