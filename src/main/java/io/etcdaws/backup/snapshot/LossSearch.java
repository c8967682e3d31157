package io.etcdaws.backup.snapshot;

import io.etcdaws.backup.rules.restore.BackupLoss;
import io.etcdaws.backup.store.SnapshotStore;
import io.etcdaws.platform.os.Threads;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/** Searches for {@link LostFiles} in the backup that a URL names, or else in that of this node's group. */
public record LossSearch(Function<URI, SnapshotStore> stores, Optional<URI> url, Optional<Snapshots> own) {
    /** A store that hangs must not delay a restore. */
    private static final Duration PATIENCE = Duration.ofSeconds(20);

    public Optional<BackupLoss> find() throws IOException {
        if (url.map(stores)
                .or(() -> own.map(it -> it.group().store()))
                .flatMap(SnapshotStore::versions)
                .isEmpty()) {
            return Optional.empty();
        }
        String late = "the store has not listed their versions within " + PATIENCE.toSeconds() + " s";
        return Threads.within("lost-files", PATIENCE, late, () -> {
            for (StoredGroup group : url.isPresent()
                    ? groupsAt(url.get())
                    : List.of(own.orElseThrow().group())) {
                Optional<BackupLoss> answer =
                        new LostFiles(group, group.store().versions().orElseThrow()).find();
                if (answer.isPresent()) {
                    return answer;
                }
            }
            return Optional.empty();
        });
    }

    /** An emptied location no longer shows whether its URL names a group, so this returns all groups that it may mean. */
    private List<StoredGroup> groupsAt(URI named) throws IOException {
        SnapshotStore location = stores.apply(named);
        List<StoredGroup> below =
                StoredGroup.in(location.versions().orElseThrow().asOf(Instant.MAX));
        return Stream.concat(
                        new BackupUrl(named, stores).asGroup().stream(),
                        below.stream().map(it -> new StoredGroup(location, it.name())))
                .toList();
    }
}
