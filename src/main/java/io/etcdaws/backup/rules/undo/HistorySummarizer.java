package io.etcdaws.backup.rules.undo;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Makes one entry of a revision that changes many keys, and of many deletions in a row: some clients, such as Kubernetes, delete one key
 * at a time. It keeps only a few entries in memory.
 */
public final class HistorySummarizer {
    private static final int MOST_LISTED = 5;
    private static final Duration LONGEST_PAUSE = Duration.ofSeconds(2);

    /** The entries are listed one by one only if they are few. */
    private record Group(KeyHistoryEntry sum, KeyHistoryEntry last, List<KeyHistoryEntry> listed) {
        Group followedBy(Group next) {
            KeyHistoryEntry all = sum.followedBy(next.sum);
            return new Group(
                    all,
                    next.last,
                    all.keys() > MOST_LISTED
                            ? List.of(all)
                            : Stream.concat(listed.stream(), next.listed.stream())
                                    .toList());
        }

        /** Without times, only the very next revision is known to follow soon. */
        boolean isContinuedBy(Group next) {
            boolean dated = last.at().isPresent() && next.sum.at().isPresent();
            boolean soon = dated
                    ? !next.sum.at().get().isAfter(last.at().get().plus(LONGEST_PAUSE))
                    : next.sum.revision() == last.revision() + 1;
            return soon && sum.written() == 0 && next.sum.written() == 0;
        }
    }

    private final Consumer<KeyHistoryEntry> lines;
    private Optional<Group> earlier = Optional.empty();
    private Optional<Group> revision = Optional.empty();

    public HistorySummarizer(Consumer<KeyHistoryEntry> lines) {
        this.lines = lines;
    }

    /** Takes the change of one key. They come in the order of their revisions. */
    public void add(KeyHistoryEntry change) {
        if (revision.filter(it -> it.sum.revision() != change.revision()).isPresent()) {
            endRevision();
        }
        revision = append(revision, new Group(change, change, List.of(change)));
    }

    /** Passes on what it still holds. */
    public void flush() {
        endRevision();
        passEarlier();
    }

    private void endRevision() {
        if (revision.isPresent()) {
            if (earlier.isPresent() && !earlier.get().isContinuedBy(revision.get())) {
                passEarlier();
            }
            earlier = append(earlier, revision.get());
            revision = Optional.empty();
        }
    }

    private static Optional<Group> append(Optional<Group> group, Group next) {
        return Optional.of(group.map(it -> it.followedBy(next)).orElse(next));
    }

    private void passEarlier() {
        earlier.ifPresent(it -> it.listed.forEach(lines));
        earlier = Optional.empty();
    }
}
