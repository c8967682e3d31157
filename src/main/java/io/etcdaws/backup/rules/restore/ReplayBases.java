package io.etcdaws.backup.rules.restore;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The snapshots of a group, as the points from which recorded changes can be replayed. */
public record ReplayBases(List<Candidate> snapshots) {
    /** The revision of the first snapshot of the same cluster after a moment. Changes before it may have expired, or were never recorded. */
    public long horizon(Candidate base, Moment until) {
        return ofCluster(base)
                .filter(it -> !until.includes(it.version()))
                .mapToLong(it -> it.version().revision())
                .min()
                .orElse(Long.MAX_VALUE);
    }

    /** The snapshot to begin with if this one cannot be used. It has the same revision if nothing was written between the two. */
    public Optional<Candidate> before(Candidate base) {
        Comparator<Candidate> order = Comparator.<Candidate>comparingLong(
                        it -> it.version().revision())
                .thenComparing(Candidate::name);
        return ofCluster(base)
                .filter(it -> it.kind() == Candidate.Kind.SNAPSHOT && order.compare(it, base) < 0)
                .max(order);
    }

    private Stream<Candidate> ofCluster(Candidate base) {
        return snapshots.stream()
                .filter(it -> it.version().cluster().equals(base.version().cluster()));
    }
}
