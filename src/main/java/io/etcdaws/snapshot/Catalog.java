package io.etcdaws.snapshot;

import io.etcdaws.model.SnapshotId;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/** All snapshots of a group, the newest first. One that cannot be read does not hide the others. */
public record Catalog(List<Snapshot> readable, List<Unreadable> unreadable) {
    /** A snapshot that is damaged, comes from a later version, or that the store does not hand out. */
    public record Unreadable(SnapshotId id, IOException failure) {
        @Override
        public String toString() {
            return String.valueOf(failure.getMessage());
        }
    }

    public Catalog {
        readable = List.copyOf(readable);
        unreadable = List.copyOf(unreadable);
    }

    /** The name and the problem of each snapshot that cannot be read. */
    public Optional<IOException> problem() {
        String problems = unreadable.stream().map(Unreadable::toString).collect(Collectors.joining("; "));
        return unreadable.stream()
                .findFirst()
                .map(first -> new IOException(problems, first.failure().getCause()));
    }

    /** The revision of each readable snapshot. */
    Map<SnapshotId, Long> revisions() {
        return readable.stream().collect(Collectors.toMap(Snapshot::id, Snapshot::revision));
    }

    void requireAllReadable() throws IOException {
        Optional<IOException> problem = problem();
        if (problem.isPresent()) {
            throw problem.get();
        }
    }
}
