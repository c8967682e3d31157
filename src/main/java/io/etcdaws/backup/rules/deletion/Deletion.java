package io.etcdaws.backup.rules.deletion;

import io.etcdaws.backup.rules.namespace.Namespace;
import io.etcdaws.backup.rules.undo.Key;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** One event that has deleted keys, in one revision or in many. */
public final class Deletion {
    private static final long MOST_KEY_BYTES = 4 * 1024 * 1024;

    private final Optional<Namespace> namespace;
    private final List<Key> keys = new ArrayList<>();
    private Optional<Key> shared = Optional.empty();
    private long keyBytes;
    private long count;
    private long first;
    private long last;
    private Optional<Instant> lastAt;

    Deletion(long revision, Optional<Instant> at, Optional<Namespace> namespace) {
        this.first = revision;
        this.last = revision;
        this.lastAt = at;
        this.namespace = namespace;
    }

    /** Adds a key whose own deletion began and ended in these revisions. */
    void add(Key key, long began, long ended) {
        count++;
        first = Math.min(first, began);
        last = ended;
        share(key);
        keep(key);
    }

    void append(Deletion next) {
        count += next.count;
        first = Math.min(first, next.first);
        last = next.last;
        lastAt = next.lastAt;
        next.shared.ifPresent(this::share);
        next.keys.forEach(this::keep);
    }

    private void share(Key key) {
        shared = Optional.of(shared.orElse(key).sharedWith(key));
    }

    private void keep(Key key) {
        keyBytes += RecentKeys.bytesOf(key);
        if (keyBytes <= MOST_KEY_BYTES) {
            keys.add(key);
        }
    }

    boolean isDated() {
        return lastAt.isPresent();
    }

    boolean isSoonFollowedBy(Deletion next) {
        return new Stamp(last, lastAt).isSoonFollowedBy(new Stamp(next.last, next.lastAt));
    }

    /** Empty if they were too many to remember. */
    Optional<List<Key>> keys() {
        return Optional.of(keys).filter(it -> it.size() == count);
    }

    /** The beginning that all its keys have. */
    Key shared() {
        return shared.orElseThrow();
    }

    /** Present if it is the deletion of a whole namespace. */
    public Optional<Namespace> namespace() {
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
