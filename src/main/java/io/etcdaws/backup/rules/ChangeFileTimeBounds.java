package io.etcdaws.backup.rules;

import io.etcdaws.model.etcd.RevisionTimeEvidence;
import io.etcdaws.model.time.MonotonicTime;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/**
 * Says what the times in a file of changes prove.
 *
 * @param datedFrom is the first revision whose time is from a clock that was compared with the store's
 * @param storeAhead says how far the store's clock differed. It is zero if the two agreed
 * @param watched holds the revisions that were seen as soon as they were made
 * @param reads holds what reads through a quorum have shown
 */
public record ChangeFileTimeBounds(
        long datedFrom, Duration storeAhead, List<Watched> watched, List<RevisionTimeEvidence> reads) {
    public static final ChangeFileTimeBounds UNPROVEN =
            new ChangeFileTimeBounds(Long.MAX_VALUE, Duration.ZERO, List.of(), List.of());

    /** A member can lag this long between two reads without being noticed. */
    private static final Duration BETWEEN_READS = Duration.ofSeconds(3);

    private static final Duration FOR_THE_WATCH = Duration.ofMillis(500);

    public record Watched(long first, long last) {}

    /**
     * Returns whether the member and the recorder kept up between two reads through a quorum. {@code apart} lasts from the first request to the
     * second answer.
     */
    public static boolean keptUp(Duration apart) {
        return apart.compareTo(BETWEEN_READS) <= 0;
    }

    /** Returns whether the watch sent a revision long after a read had shown it. */
    public static boolean isLate(MonotonicTime read, MonotonicTime sent) {
        return sent.isAfter(read.plus(FOR_THE_WATCH));
    }

    /** Returns what the file proves, given some of its revisions with their times. */
    public List<RevisionTimeEvidence> evidence(List<RevisionTimeEvidence> seen) {
        Stream<RevisionTimeEvidence> ofChanges = seen.stream()
                .filter(it -> it.revision() >= datedFrom)
                .flatMap(it -> wasWatched(it.revision()) ? Stream.of(it, it.endOfPrevious()) : Stream.of(it));
        return Stream.concat(ofChanges, reads.stream())
                .map(it -> it.orAt(it.at().plus(storeAhead)))
                .toList();
    }

    private boolean wasWatched(long revision) {
        return watched.stream().anyMatch(it -> it.first() <= revision && revision <= it.last());
    }

    /**
     * Returns what a file of an earlier version proves, which only says when the recorder saw each revision. If several revisions share one time
     * after a pause, they were read late, or after a step of the clock.
     */
    public static List<RevisionTimeEvidence> ofEarlierVersion(List<RevisionTimeEvidence> seen) {
        Stream<RevisionTimeEvidence> watched = seen.stream()
                .filter(it -> seen.stream()
                                .noneMatch(next -> next.revision() > it.revision()
                                        && next.at().equals(it.at()))
                        || seen.stream()
                                .anyMatch(last -> last.revision() == it.revision() - 1
                                        && last.at().isBefore(it.at())
                                        && keptUp(Duration.between(last.at(), it.at()))));
        return Stream.concat(seen.stream(), watched.map(RevisionTimeEvidence::endOfPrevious))
                .toList();
    }
}
