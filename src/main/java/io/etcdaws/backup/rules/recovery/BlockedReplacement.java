package io.etcdaws.backup.rules.recovery;

import io.etcdaws.membership.rules.lifecycle.LaunchHook;
import io.etcdaws.model.ClusterFinder;
import io.etcdaws.model.Observation;
import io.etcdaws.model.PeerState;
import io.etcdaws.model.aws.InstanceState;
import io.etcdaws.model.aws.LifecycleState;
import java.time.Duration;
import java.time.Instant;
import java.util.List;

/**
 * Decides whether a node without a member completes its launch hook. A small group replaces an impaired instance only when the last
 * replacement is in service. That replacement waits for the recovery, and the recovery waits until the impaired instance is terminated.
 *
 * <p>The hook also keeps an update from going on with nodes that cannot reach the members. So silence alone is not enough.
 */
public record BlockedReplacement(Observation seen) {
    /** Longer than an election, or a restart of etcd. */
    private static final Duration OUTAGE = Duration.ofMinutes(1);

    /** Whether this node's hook may keep the group from replacing an instance. */
    public boolean isPossible() {
        return LaunchHook.holds(seen.group(), seen.self().id())
                && Recovering.isDown(seen)
                && seen.pause().isEmpty()
                && seen.group().desiredCapacity() > 0
                && !silent().isEmpty();
    }

    /** Whether it has been {@linkplain #isPossible possible} for long enough. */
    public boolean hasLasted(Instant since) {
        return seen.hasPassed(OUTAGE, since);
    }

    /** Whether the silent instances may be a quorum. Only the end of the signs of life then shows that they do not serve. */
    public boolean needsSigns() {
        return LaunchHook.mayServeUnseen(ClusterFinder.findApartFromAlarm(seen), seen);
    }

    /** Whether the group's cluster has given signs of life, and gives no more. The time is by the clock of the signs. */
    public boolean haveEnded(LastSigns life, Instant now) {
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
