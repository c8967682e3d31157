package io.etcdaws.backup.rules;

import io.etcdaws.model.advice.Fix;
import io.etcdaws.model.advice.ShellCommand;
import io.etcdaws.model.etcd.RevisionTimeEvidence;
import io.etcdaws.model.etcd.RevisionTimeEvidence.Side;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Says what reads through a quorum prove about the revision that was chosen for a time. The recorder dates a change when its member sends it, and a
 * member can stall. So only these reads show that no write was acknowledged earlier than it was seen.
 *
 * @param completeUntil the revision has all writes up to this time; empty if no read before the time is known
 * @param including the first revision that has all writes up to the time, or else the last one that is known
 */
public record TimeProof(Instant time, long revision, Optional<Instant> completeUntil, long including) {
    /** {@code reads} is the part of the evidence that reads through a quorum have given. */
    public static TimeProof of(RevisionAtTimeRules found, List<RevisionTimeEvidence> reads) {
        long revision = found.revision().orElseThrow();
        List<RevisionTimeEvidence> bounds =
                reads.stream().filter(it -> it.side() == Side.NOT_PASSED).toList();
        long including = bounds.stream()
                .filter(it -> it.holdsAt(found.time()) && it.revision() >= revision)
                .mapToLong(RevisionTimeEvidence::revision)
                .min()
                .orElseGet(() -> found.evidence().stream()
                        .mapToLong(RevisionTimeEvidence::revision)
                        .reduce(revision + 1, Math::max));
        Optional<Instant> completeUntil = including == revision
                ? Optional.of(found.time())
                : bounds.stream()
                        .filter(it -> it.revision() <= revision && it.at().isBefore(found.time()))
                        .map(RevisionTimeEvidence::at)
                        .max(Comparator.naturalOrder());
        return new TimeProof(found.time(), revision, completeUntil, including);
    }

    /** Returns the line of a plan that states the proven moment. */
    public String line() {
        return completeUntil
                .map(it -> "Revision " + revision + " is proven to have all writes up to "
                        + it.truncatedTo(ChronoUnit.MILLIS))
                .orElse("No read through a quorum proves up to which time revision " + revision + " has all writes");
    }

    /** Returns the writes near the time that are left out, as a sentence that begins in lower case, or empty if none can be. */
    public Optional<String> doubt() {
        String later = including == revision + 1
                ? "revision " + including + " is"
                : "revisions " + (revision + 1) + " to " + including + " are";
        return Optional.of(later + " left out, but may have been acknowledged just before "
                        + time.truncatedTo(ChronoUnit.MILLIS))
                .filter(_ -> including > revision);
    }

    /** Returns the advice for a {@link #doubt}, given the command for the revision {@link #including}. */
    public static Fix toInclude(ShellCommand command) {
        return Fix.of("to include those writes, which may also have your mistake, run", command);
    }
}
