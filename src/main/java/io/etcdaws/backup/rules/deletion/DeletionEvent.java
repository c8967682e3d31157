package io.etcdaws.backup.rules.deletion;

import io.etcdaws.backup.rules.undo.EtcdKey;
import io.etcdaws.backup.rules.undo.NamespaceKeys;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** One event that has deleted keys, in one revision or in many. */
public final class DeletionEvent {
    private static final long MOST_KEY_BYTES = 4 * 1024 * 1024;

    private final Optional<NamespaceKeys> namespace;
    private final List<EtcdKey> keys = new ArrayList<>();
    private Optional<EtcdKey> shared = Optional.empty();
    private long keyBytes;
    private long count;
    private long first;
    private long last;
    private Optional<Instant> lastAt;

    DeletionEvent(long revision, Optional<Instant> at, Optional<NamespaceKeys> namespace) {
        this.first = revision;
        this.last = revision;
        this.lastAt = at;
        this.namespace = namespace;
    }

    /** Adds a key whose own deletion began and ended in these revisions. */
    void add(EtcdKey key, long began, long ended) {
        count++;
        first = Math.min(first, began);
        last = ended;
        share(key);
        keep(key);
    }

    void append(DeletionEvent next) {
        count += next.count;
        first = Math.min(first, next.first);
        last = next.last;
        lastAt = next.lastAt;
        next.shared.ifPresent(this::share);
        next.keys.forEach(this::keep);
    }

    private void share(EtcdKey key) {
        shared = Optional.of(shared.orElse(key).sharedWith(key));
    }

    private void keep(EtcdKey key) {
        keyBytes += RecentKeyChangeCache.bytesOf(key);
        if (keyBytes <= MOST_KEY_BYTES) {
            keys.add(key);
        }
    }

    boolean isDated() {
        return lastAt.isPresent();
    }

    boolean isSoonFollowedBy(DeletionEvent next) {
        return new ChangeTimestamp(last, lastAt).isSoonFollowedBy(new ChangeTimestamp(next.last, next.lastAt));
    }

    /** Empty if they were too many to remember. */
    Optional<List<EtcdKey>> keys() {
        return Optional.of(keys).filter(it -> it.size() == count);
    }

    /** The beginning that all its keys have. */
    EtcdKey shared() {
        return shared.orElseThrow();
    }

    /** Present if it is the deletion of a whole namespace. */
    public Optional<NamespaceKeys> namespace() {
        return namespace;
    }

    public long count() {
        return count;
    }

    public long firstRevision() {
        return first;
    }

    public long lastRevision() {
        return last;
    }
}
