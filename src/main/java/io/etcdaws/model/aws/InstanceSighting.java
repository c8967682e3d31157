package io.etcdaws.model.aws;

import io.etcdaws.model.time.MonotonicTime;
import java.time.Duration;
import java.util.Optional;

/**
 * Holds what EC2 says about the instance of a member.
 *
 * @param state is {@link InstanceState#NOT_FOUND} if EC2 does not know the instance
 * @param reads counts the equal answers in a row, from {@code since} to {@code lastRead}. It is 0 while the member serves, because the answers prove
 *     nothing then
 */
public record InstanceSighting(
        Optional<InstanceId> instance,
        InstanceState state,
        boolean inGroup,
        MonotonicTime since,
        MonotonicTime lastRead,
        int reads) {
    public static InstanceSighting once(
            Optional<InstanceId> instance, InstanceState state, boolean inGroup, MonotonicTime readAt) {
        return new InstanceSighting(instance, state, inGroup, readAt, readAt, 1);
    }

    /** Adds an answer. A different one starts again; the same one given twice counts once. */
    public InstanceSighting then(InstanceSighting read) {
        boolean same = instance.equals(read.instance) && state == read.state && inGroup == read.inGroup;
        if (same && lastRead.equals(read.lastRead)) {
            return this;
        }
        return same && reads > 0
                ? new InstanceSighting(instance, state, inGroup, since, read.lastRead, reads + 1)
                : read;
    }

    /** Resets the sighting, because the member serves. The time starts again with the next answer. */
    public InstanceSighting withoutProof() {
        return new InstanceSighting(instance, state, inGroup, lastRead, lastRead, 0);
    }

    /** Returns whether the instance can never run again. If only the group still lists it, one of the two answers is outdated. */
    public boolean isGone() {
        return state.terminal() || (state == InstanceState.NOT_FOUND && !inGroup);
    }

    public Duration lasting() {
        return since.until(lastRead);
    }

    /** Returns whether EC2 has given the same answer at least twice, over at least that time. */
    public boolean hasLasted(Duration time) {
        return reads >= 2 && lasting().compareTo(time) >= 0;
    }
}
