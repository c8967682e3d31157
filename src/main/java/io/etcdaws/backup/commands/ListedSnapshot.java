package io.etcdaws.backup.commands;

import com.google.gson.JsonObject;
import io.etcdaws.backup.rules.RestorableRanges;
import io.etcdaws.backup.rules.SnapshotName;
import io.etcdaws.backup.snapshot.Snapshot;
import io.etcdaws.platform.Json;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Shows a snapshot with what its description does not say.
 *
 * @param restorable the span around it in which any revision can be restored
 */
record ListedSnapshot(Snapshot snapshot, List<SnapshotName> names, Optional<RestorableRanges.Span> restorable) {
    String line() {
        return snapshot.summary() + names.stream().map(it -> ", named " + it).collect(Collectors.joining());
    }

    JsonObject json() {
        JsonObject json = snapshot.toJsonTree();
        if (!names.isEmpty()) {
            json.add("names", Json.tree(names.stream().map(SnapshotName::text).toList()));
        }
        restorable.ifPresent(span -> {
            JsonObject fields = new JsonObject();
            fields.addProperty("from", span.from().toString());
            fields.addProperty("to", span.to().toString());
            fields.addProperty("firstRevision", span.firstRevision());
            fields.addProperty("lastRevision", span.lastRevision());
            json.add("restorable", fields);
        });
        return json;
    }
}
