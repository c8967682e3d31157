package io.etcdaws.membership.round;

import io.etcdaws.membership.round.Parts.Actuators;
import java.time.Instant;
import org.apache.pekko.actor.typed.ActorRef;

/** What the actors that act for a {@link Reconciler} work with, and whom they report to. */
record Workplace(
        Environment environment,
        Actuators actuators,
        ActorRef<Reconciler.Command> reconciler,
        ActorRef<TimeLimit.Command> timeLimit) {
    /** Notes what the run is doing now, for the message if it times out. */
    void doing(String activity) {
        timeLimit.tell(new TimeLimit.Doing(activity));
    }

    Instant now() {
        return environment.now();
    }
}
