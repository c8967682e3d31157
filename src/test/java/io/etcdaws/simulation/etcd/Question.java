package io.etcdaws.simulation.etcd;

import io.etcdaws.backup.rules.restore.Moment;
import io.etcdaws.simulation.Simulation;
import io.etcdaws.simulation.checker.StoredDates;

/**
 * An operator asks for a moment.
 *
 * @param stored what the store had then
 */
public record Question(Moment moment, StoredDates stored) {
    public Question(Simulation world, Moment moment) {
        this(moment, StoredDates.of(world));
    }
}
