package io.etcdaws.model.aws;

import io.etcdaws.model.MonotonicTime;
import java.time.Duration;
import java.util.Optional;

/**
 * What EC2 says about the instance of a member, and for how long.
 *
 * @param instance the instance, if there is one
 * @param state {@link InstanceState#NOT_FOUND} if EC2 does not know it
 * @param since when EC2 first said so
 * @param lastRead when EC2 last said so
 * @param reads how many times in a row EC2 said so; 0 while the member serves, because it proves nothing then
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

    /** From the first answer to the last. */
    public Duration lasting() {
        return since.until(lastRead);
    }

    /** Whether EC2 has said so at least twice, over at least that time. */
    public boolean hasLasted(Duration time) {
        return reads >= 2 && lasting().compareTo(time) >= 0;
    }
}
