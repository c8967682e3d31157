package io.etcdaws.simulation;

import io.etcdaws.rules.backup.Moment;

/**
 * An operator asks for a moment.
 *
 * @param stored what the store had then
 */
record Question(Moment moment, StoredDates stored) {
    Question(Simulation world, Moment moment) {
        this(moment, StoredDates.of(world));
    }
}
