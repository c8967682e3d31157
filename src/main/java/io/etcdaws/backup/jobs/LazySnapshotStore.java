package io.etcdaws.backup.jobs;

import io.etcdaws.backup.snapshot.SnapshotRepository;
import io.etcdaws.backup.store.SnapshotStore;
import io.etcdaws.model.Observation;
import java.util.Optional;
import java.util.function.Function;

/** The store at the snapshot location. The first job that needs it opens it. Thread-safe. */
public final class LazySnapshotStore implements AutoCloseable {
    private final Function<Observation, SnapshotStore> opener;
    private Optional<SnapshotStore> store = Optional.empty();

    public LazySnapshotStore(Function<Observation, SnapshotStore> opener) {
        this.opener = opener;
    }

    public synchronized SnapshotStore open(Observation seen) {
        store = store.or(() -> Optional.of(opener.apply(seen)));
        return store.orElseThrow();
    }

    public SnapshotRepository snapshots(Observation seen) {
        return SnapshotRepository.of(open(seen), seen);
    }

    /** The same location, for work that outlives this configuration. */
    public LazySnapshotStore another() {
        return new LazySnapshotStore(opener);
    }

    @Override
    public synchronized void close() {
        store.ifPresent(SnapshotStore::close);
    }
}
