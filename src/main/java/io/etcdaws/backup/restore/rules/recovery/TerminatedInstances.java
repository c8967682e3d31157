package io.etcdaws.backup.restore.rules.recovery;

import io.etcdaws.model.ClusterView;
import io.etcdaws.model.aws.Instance;
import io.etcdaws.model.aws.InstanceId;
import io.etcdaws.model.aws.InstanceState;
import java.time.Instant;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BinaryOperator;

/**
 * Remembers what EC2 has said about instances that can never run again. EC2 forgets them after about an hour, and "not found" proves nothing.
 *
 * @param begun for each instance, the latest time at which its termination, or a stop that lasted until then, can have begun
 * @param complete the instances that are terminated. An instance that is shutting down may still run etcd
 * @param stops the instances that were seen stopped, and not running since. EC2 reports only the latest change of a state
 * @param dated the times of termination that EC2 itself reports
 */
public record TerminatedInstances(
        Map<InstanceId, Instant> begun,
        Set<InstanceId> complete,
        Map<InstanceId, Stop> stops,
        Map<InstanceId, Instant> dated) {
    public static final TerminatedInstances NONE = new TerminatedInstances(Map.of(), Set.of(), Map.of(), Map.of());

    /**
     * Records when an instance stopped, and when it was last started. If it runs between two answers of EC2, only the time of its last start shows
     * that.
     */
    public record Stop(Optional<Instant> startedAt, Instant at) {}

    public TerminatedInstances {
        begun = Map.copyOf(begun);
        complete = Set.copyOf(complete);
        stops = Map.copyOf(stops);
        dated = Map.copyOf(dated);
    }

    /**
     * Returns these terminations with an answer of EC2 added.
     *
     * @param isStoresTime whether {@code now} is the store's time. EC2's times cannot be compared with a node's clock, which may be wrong
     */
    public TerminatedInstances with(Collection<Instance> answer, Instant now, boolean isStoresTime) {
        Map<InstanceId, Instant> times = new HashMap<>(begun);
        Set<InstanceId> terminated = new HashSet<>(complete);
        Map<InstanceId, Stop> stopped = new HashMap<>(stops);
        Map<InstanceId, Instant> dates = new HashMap<>(dated);
        for (Instance instance : answer) {
            Optional<Instant> reported =
                    instance.endedAt().filter(it -> isStoresTime && it.isBefore(now) && !wasStartedAfter(it, instance));
            Instant latest = reported.orElse(now);
            Instant at = stoppedSince(instance).filter(latest::isAfter).orElse(latest);
            switch (instance.state()) {
                case SHUTTING_DOWN, TERMINATED ->
                    times.merge(instance.id(), at, BinaryOperator.minBy(Instant::compareTo));
                case STOPPED -> stopped.put(instance.id(), new Stop(instance.startedAt(), at));
                case PENDING, RUNNING, STOPPING -> stopped.remove(instance.id());
                case NOT_FOUND, UNDESCRIBED -> {}
            }
            if (isTerminated(instance)) {
                terminated.add(instance.id());
                reported.ifPresent(it -> dates.put(instance.id(), it));
            }
        }
        return new TerminatedInstances(times, terminated, stopped, dates);
    }

    /**
     * Returns what a restarted process could still learn from EC2. That process has seen no stop, and cannot date a termination for which EC2 reports
     * no time.
     */
    TerminatedInstances afterRestart() {
        return new TerminatedInstances(dated, complete, Map.of(), dated);
    }

    /** Keeps what EC2 has said about each stopped instance until it runs again, so that it can be {@linkplain #with added} later. */
    public static Map<InstanceId, Instance> stillStopped(
            Map<InstanceId, Instance> before, Collection<Instance> answer) {
        Map<InstanceId, Instance> stopped = new HashMap<>(before);
        for (Instance instance : answer) {
            switch (instance.state()) {
                case STOPPED -> stopped.put(instance.id(), instance);
                case PENDING, RUNNING, STOPPING -> stopped.remove(instance.id());
                case SHUTTING_DOWN, TERMINATED, NOT_FOUND, UNDESCRIBED -> {}
            }
        }
        return Map.copyOf(stopped);
    }

    private Optional<Instant> stoppedSince(Instance instance) {
        return Optional.ofNullable(stops.get(instance.id()))
                .filter(stop -> stop.startedAt().equals(instance.startedAt()))
                .map(Stop::at);
    }

    private static boolean wasStartedAfter(Instant time, Instance instance) {
        return instance.startedAt().filter(time::isBefore).isPresent();
    }

    private static boolean isTerminated(Instance instance) {
        return instance.state() == InstanceState.TERMINATED;
    }

    boolean has(MemberPlacement placement) {
        return placement.instance().filter(complete::contains).isPresent();
    }

    /** Returns whether so many voters among these members are terminated that the rest is no quorum. */
    boolean endQuorumOf(List<MemberPlacement> members) {
        List<MemberPlacement> voters =
                members.stream().filter(MemberPlacement::votes).toList();
        return !voters.isEmpty()
                && voters.stream().filter(it -> !has(it)).count() < ClusterView.quorumOf(voters.size());
    }

    /** Returns the time from which fewer than a quorum of these voters were left, or {@link Instant#MIN} if they never were a quorum. */
    Instant endOfQuorum(List<MemberPlacement> voters, int quorum) {
        return voters.stream()
                .map(voter -> voter.instance()
                        .filter(complete::contains)
                        .map(begun::get)
                        .orElse(Instant.MAX))
                .sorted(Comparator.reverseOrder())
                .skip(quorum - 1L)
                .findFirst()
                .orElse(Instant.MIN);
    }
}
