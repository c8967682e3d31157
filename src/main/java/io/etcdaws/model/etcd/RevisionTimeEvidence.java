package io.etcdaws.model.etcd;

import java.time.Duration;
import java.time.Instant;

/** One fact about the revision that a cluster had at a time. */
public record RevisionTimeEvidence(Side side, long revision, Instant at) {
    /** Two nodes date the same change a little differently. */
    private static final Duration TOLERANCE = Duration.ofSeconds(5);

    public enum Side {
        /** The revision had been made by then. Any member can show that. */
        REACHED,
        /** No later revision had been made by then. Only a quorum can show that. */
        NOT_PASSED
    }

    public static RevisionTimeEvidence reached(long revision, Instant by) {
        return new RevisionTimeEvidence(Side.REACHED, revision, by);
    }

    public static RevisionTimeEvidence notPassed(long revision, Instant until) {
        return new RevisionTimeEvidence(Side.NOT_PASSED, revision, until);
    }

    /** What follows if this revision was seen as soon as it was made. */
    public RevisionTimeEvidence endOfPrevious() {
        return notPassed(revision - 1, at.minusNanos(1));
    }

    /** What holds whichever clock is right, if the other one showed this time. */
    public RevisionTimeEvidence orAt(Instant other) {
        return holdsAt(other) ? new RevisionTimeEvidence(side, revision, other) : this;
    }

    public boolean holdsAt(Instant time) {
        return side == Side.REACHED ? !time.isBefore(at) : !time.isAfter(at);
    }

    public boolean contradicts(RevisionTimeEvidence other) {
        if (side == other.side) {
            return false;
        }
        return side == Side.REACHED
                ? revision > other.revision && at.plus(TOLERANCE).isBefore(other.at)
                : other.contradicts(this);
    }
}
