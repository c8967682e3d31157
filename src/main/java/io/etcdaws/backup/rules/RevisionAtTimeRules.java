package io.etcdaws.backup.rules;

import io.etcdaws.model.etcd.RevisionTimeEvidence;
import io.etcdaws.model.etcd.RevisionTimeEvidence.Side;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Decides which revision a cluster had at a time. It is R only with evidence that R had been made by then, and that R + 1 had not. Evidence
 * that other evidence contradicts proves nothing.
 */
public record RevisionAtTimeRules(Instant time, List<RevisionTimeEvidence> evidence) {
    /** The clock of the machine that asks may be a little behind. */
    private static final Duration AHEAD_OF_NOW = Duration.ofMinutes(1);

    private static final Comparator<RevisionTimeEvidence> IN_ORDER =
            Comparator.comparingLong(RevisionTimeEvidence::revision).thenComparing(RevisionTimeEvidence::at);

    /** Leaves out what is dated in the future. */
    public static RevisionAtTimeRules of(Instant time, List<RevisionTimeEvidence> found, Instant now) {
        return new RevisionAtTimeRules(
                time,
                found.stream()
                        .filter(it -> !it.at().isAfter(now.plus(AHEAD_OF_NOW)))
                        .toList());
    }

    /** Empty if it is not proven. */
    public Optional<Long> revision() {
        return holding(Side.REACHED)
                .max(IN_ORDER)
                .map(RevisionTimeEvidence::revision)
                .filter(it -> isShown(Side.REACHED, it) && isShown(Side.NOT_PASSED, it));
    }

    private boolean isShown(Side side, long revision) {
        return holding(side).anyMatch(it -> it.revision() == revision && isUndisputed(it));
    }

    /** The last revision that is known to have been made by the time, and when it was last seen. */
    public Optional<RevisionTimeEvidence> before() {
        return holding(Side.REACHED)
                .sorted(IN_ORDER.reversed())
                .filter(this::isUndisputed)
                .findFirst()
                .flatMap(last -> evidence.stream()
                        .filter(it ->
                                it.revision() == last.revision() && !it.at().isAfter(time))
                        .max(IN_ORDER));
    }

    /** The first revision that is known to have all changes up to the time, and when it was first seen. */
    public Optional<RevisionTimeEvidence> after() {
        return holding(Side.NOT_PASSED)
                .sorted(IN_ORDER)
                .filter(this::isUndisputed)
                .findFirst()
                .flatMap(first -> evidence.stream()
                        .filter(it -> it.side() == Side.REACHED && it.revision() >= first.revision())
                        .filter(it -> it.at().isAfter(time))
                        .min(IN_ORDER));
    }

    /** Whether a clock has stepped, or the cluster has used revisions twice. */
    public boolean isDisputed() {
        return !evidence.stream().allMatch(this::isUndisputed);
    }

    private Stream<RevisionTimeEvidence> holding(Side side) {
        return evidence.stream().filter(it -> it.side() == side && it.holdsAt(time));
    }

    private boolean isUndisputed(RevisionTimeEvidence fact) {
        return evidence.stream().noneMatch(fact::contradicts);
    }
}
