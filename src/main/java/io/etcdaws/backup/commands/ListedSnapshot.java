package io.etcdaws.backup.commands;

import com.google.gson.JsonObject;
import io.etcdaws.backup.rules.RestorableRanges;
import io.etcdaws.backup.rules.SnapshotName;
import io.etcdaws.backup.snapshot.Snapshot;
import io.etcdaws.platform.Json;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Shows a snapshot with what its description does not say.
 *
 * @param restorable the span around it in which any revision can be restored
 */
record ListedSnapshot(Snapshot snapshot, List<SnapshotName> names, Optional<RestorableRanges.Span> restorable) {
    private record Additions(Optional<List<String>> names, Optional<Range> restorable) {}

    private record Range(Instant from, Instant to, long firstRevision, long lastRevision) {}

    String line() {
        return snapshot.summary() + names.stream().map(it -> ", named " + it).collect(Collectors.joining());
    }

    JsonObject json() {
        return Json.merged(
                snapshot.toJsonTree(),
                new Additions(
                        names.isEmpty()
                                ? Optional.empty()
                                : Optional.of(
                                        names.stream().map(SnapshotName::text).toList()),
                        restorable.map(it -> new Range(it.from(), it.to(), it.firstRevision(), it.lastRevision()))));
    }
}
