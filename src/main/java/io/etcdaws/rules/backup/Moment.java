package io.etcdaws.rules.backup;

import java.time.Instant;
import java.util.Optional;
import java.util.OptionalLong;

/** The point in a cluster's history that an operator asks for: a time, a revision, or neither for the end. */
public record Moment(Optional<Instant> time, OptionalLong revision) {
    public static final Moment LATEST = new Moment(Optional.empty(), OptionalLong.empty());

    public static Moment at(Instant time) {
        return new Moment(Optional.of(time), OptionalLong.empty());
    }

    public static Moment atRevision(long revision) {
        return new Moment(Optional.empty(), OptionalLong.of(revision));
    }

    public boolean isLatest() {
        return equals(LATEST);
    }

    /** Whether a revision that was seen at that time belongs to the state of this moment. */
    public boolean includes(long other, Instant seenAt) {
        return time.filter(seenAt::isAfter).isEmpty() && other <= revision.orElse(Long.MAX_VALUE);
    }

    boolean includes(DataVersion data) {
        return includes(data.revision(), data.at());
    }

    /** As the operator types it, after a space; empty for the latest. */
    public String asOption() {
        return time.map(it -> " --at " + it).orElse(revision.isPresent() ? " --revision " + revision.getAsLong() : "");
    }
}
