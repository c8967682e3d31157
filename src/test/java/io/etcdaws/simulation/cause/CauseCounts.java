package io.etcdaws.simulation.cause;

import java.util.concurrent.atomic.LongAdder;

/** Counts how often {@link StatusNamesTheCause} had something to judge. */
public final class CauseCounts {
    final LongAdder blocked = new LongAdder();
    final LongAdder withoutBlocker = new LongAdder();

    /** The runs of {@code status}. */
    public final LongAdder judged = new LongAdder();

    public void print() {
        System.out.println("groups with quorum that had not converged for five minutes: " + blocked
                + " with a lasting blocker, " + withoutBlocker + " without one; " + judged
                + " runs of status were judged");
    }
}
