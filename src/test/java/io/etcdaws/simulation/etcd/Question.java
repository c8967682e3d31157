package io.etcdaws.simulation.etcd;

import io.etcdaws.backup.restore.rules.PointInTime;
import io.etcdaws.simulation.Simulation;
import io.etcdaws.simulation.checker.StoredDates;

/**
 * An operator asks for a moment.
 *
 * @param at when, in milliseconds
 * @param stored what the store had then
 * @param acceptsSuspect whether the operator has read that the data is suspect, and asks for it all the same
 */
public record Question(PointInTime point, long at, StoredDates stored, boolean acceptsSuspect) {
    public Question(Simulation world, PointInTime point) {
        this(point, world.time.now(), StoredDates.of(world), false);
    }
}
