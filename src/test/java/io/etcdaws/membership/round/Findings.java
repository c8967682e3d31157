package io.etcdaws.membership.round;

import io.etcdaws.Samples;
import io.etcdaws.model.Observation;

/** Converts between an observation and the part of it that the observer finds. */
final class Findings {
    private Findings() {}

    static ObserverFindings in(Observation seen) {
        return new ObserverFindings(
                seen.now(),
                seen.self(),
                seen.group(),
                seen.peers(),
                seen.clusters(),
                seen.files(),
                seen.earlierBackup(),
                seen.history());
    }

    static Observation inFirstRound(ObserverFindings found) {
        return found.with(Samples.FIRST_ROUND.lifecycle(), Samples.FIRST_ROUND.actions());
    }
}
