package io.etcdaws.model;

import io.etcdaws.model.aws.InstanceSighting;
import io.etcdaws.model.time.MonotonicTime;
import java.util.Optional;

/**
 * Holds what the rounds of this process know about one member. It answers two questions: {@link #canBeCountedOn} is pessimistic, because a member
 * that has failed may fail again. {@link #mayBeGivenUp} is patient, because a removal cannot be undone.
 *
 * @param failedAt says when the member's etcd was last down, or was started again
 * @param failures is present until the member has worked for {@code remove-after} since its last failure
 * @param reached says whether another machine has connected to the member's peer port
 * @param unreachedSince says since when a new member has served without that proof
 * @param unread names a read that has failed in the last round, and that might have proven the member to be stable or reached
 * @param progress is present for a learner
 * @param sighting is what EC2 says about the member's instance
 */
public record MemberRecord(
        Standing standing,
        MonotonicTime failedAt,
        Optional<Failures> failures,
        boolean reached,
        Optional<MonotonicTime> unreachedSince,
        Optional<String> unread,
        Optional<Progress> progress,
        Optional<InstanceSighting> sighting) {
    /** The record of a member that no round has seen. */
    public static final MemberRecord NONE = new MemberRecord(
            Standing.STABLE,
            MonotonicTime.LONG_AGO,
            Optional.empty(),
            false,
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            Optional.empty());

    /** Sums up the member's failures, from the best to the worst. */
    public enum Standing {
        /** The member has not failed within the {@linkplain DecisionPolicy.Membership#stableAfter time of stability}. */
        STABLE,
        /** The member has failed within that time, or the round could not rule that out. It may only have stalled. */
        UNSTABLE,
        /** The member stays unhealthy: its failure has lasted or repeated for {@code remove-after}. */
        FAILING,
        /** The member has not worked at all within the time of stability. */
        ABSENT
    }

    /**
     * Counts a member's failures.
     *
     * @param since says when the first failure began
     * @param changedAt says when the member last failed or recovered
     * @param badRounds counts the rounds of the present failure. It is 0 while the member works
     */
    public record Failures(MonotonicTime since, int count, MonotonicTime changedAt, int badRounds) {}

    /** Holds a learner's highest applied log index, and when it reached that index. */
    public record Progress(long index, MonotonicTime since) {}

    /** Returns whether a member that is healthy now can be expected to stay healthy. */
    public boolean canBeCountedOn() {
        return standing == Standing.STABLE;
    }

    /** Returns whether the member has been unhealthy for long enough to justify a step that cannot be undone. */
    public boolean mayBeGivenUp() {
        return standing == Standing.FAILING || standing == Standing.ABSENT;
    }
}
