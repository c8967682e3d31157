package io.etcdaws.platform.jobs;

import io.etcdaws.model.Observation;
import io.etcdaws.model.OwnDataAgreement;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;

/**
 * All that a job knows when it decides.
 *
 * @param seen the latest observation. It is old while AWS does not answer
 * @param fresh whether a round has just made it. Work that acts on the cluster requires that
 * @param now on the monotonic clock
 * @param states of all jobs, by their class
 */
public record JobContext(
        Observation seen, boolean fresh, Instant now, Instant wallClock, Map<Class<?>, Object> states) {
    /** The state of a job that knows whether this member's data agrees with that of the others. */
    public interface HasAgreement {
        OwnDataAgreement agreement();
    }

    public <T> Optional<T> stateOf(Class<T> type) {
        return Optional.ofNullable(states.get(type)).map(type::cast);
    }

    public boolean hasReached(Instant moment) {
        return !now.isBefore(moment);
    }

    /** The latest verdict about this node's member. */
    public OwnDataAgreement agreement() {
        return agreementIn(states).orNotedIn(seen);
    }

    public static OwnDataAgreement agreementIn(Map<Class<?>, Object> states) {
        for (Object state : states.values()) {
            if (state instanceof HasAgreement compared) {
                return compared.agreement();
            }
        }
        return OwnDataAgreement.UNKNOWN;
    }
}
