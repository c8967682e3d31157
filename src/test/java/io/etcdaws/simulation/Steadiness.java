package io.etcdaws.simulation;

import io.etcdaws.simulation.aws.SimulatedInstance;
import io.etcdaws.simulation.etcd.SimulatedEtcd;
import java.util.List;
import java.util.stream.Stream;

/** Knows for how long no fault has kept the jobs from their work. It looks once a second. */
public final class Steadiness {
    private final Simulation world;
    private List<Object> serving = List.of();
    private long changedAt;
    private long resumedAt;
    private long storeFailedAt;

    Steadiness(Simulation world) {
        this.world = world;
    }

    void look() {
        long now = world.time.now();
        List<SimulatedEtcd> healthy = world.etcd.processes().stream()
                .filter(it -> world.isOfGroup(it) && world.etcd.healthy(it) && it.voter() && isAttended(it.machine))
                .toList();
        List<Object> present = healthy.stream()
                .<Object>flatMap(it -> Stream.of(it, it.machine.periodic(), it.machine.isLeaving()))
                .toList();
        if (present.isEmpty() || !present.equals(serving) || world.calls.awsFailing > 0) {
            changedAt = now;
        }
        serving = present;
        if (!storeWorks()) {
            storeFailedAt = now;
        }
    }

    /** A paused program may record once more and end between two looks. Its stand-in then has to take over again. */
    public void periodicModeGoesOn() {
        resumedAt = world.time.now();
    }

    /** Whether periodic mode runs there, has seen its member, and can call it. */
    public boolean isAttended(SimulatedInstance machine) {
        return world.calls.lost + world.calls.slow == 0
                && machine.periodic().stream()
                        .anyMatch(it -> it.sawMemberAt > it.configuredAt
                                && it.reloadedAt == Long.MAX_VALUE
                                && !it.pausedSince(world.time.now() - 1_000));
    }

    private boolean storeWorks() {
        return !world.calls.bucketFails && world.store.delay == 0 && world.store.hangsUntil <= world.time.now();
    }

    /** For how many milliseconds the store has answered at once. */
    public long ofStore() {
        return storeWorks() ? world.time.now() - storeFailedAt : 0;
    }

    /** For how many milliseconds the same voters have served, each beside the same process of periodic mode. */
    public long ofCluster() {
        return world.time.now() - changedAt;
    }

    /** The same, but a paused periodic mode that goes on counts as a change. */
    public long ofRecorders() {
        return Math.min(ofCluster(), world.time.now() - resumedAt);
    }
}
