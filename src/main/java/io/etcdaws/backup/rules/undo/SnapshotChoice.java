package io.etcdaws.backup.rules.undo;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;

/** Decides from which snapshots the keys of a revision may be read. */
public final class SnapshotChoice {
    private SnapshotChoice() {}

    /**
     * In the order in which to try them: the last one before the revision, which needs the fewest changes; the next one, which still has
     * the revision unless etcd had compacted it; and one more before, in case the first is damaged.
     */
    public static <S> List<S> forRevision(long revision, List<S> snapshots, ToLongFunction<S> revisionOf) {
        Comparator<S> oldestFirst = Comparator.comparingLong(revisionOf);
        List<S> before = snapshots.stream()
                .filter(it -> revisionOf.applyAsLong(it) <= revision)
                .sorted(oldestFirst.reversed())
                .toList();
        Optional<S> next = snapshots.stream()
                .filter(it -> revisionOf.applyAsLong(it) > revision)
                .min(oldestFirst);
        return Stream.of(
                        before.stream().limit(1),
                        next.stream(),
                        before.stream().skip(1).limit(1))
                .flatMap(it -> it)
                .toList();
    }
}
