package io.etcdaws.backup.undo;

import io.etcdaws.backup.rules.undo.Key;
import io.etcdaws.backup.rules.undo.KeySet;
import io.etcdaws.backup.rules.undo.Treatment;
import io.etcdaws.platform.etcd.KeyChange;
import java.io.IOException;
import java.util.Optional;
import org.apache.pekko.util.ByteString;

/** Takes changes in the order in which they were made, and then hands out the last state of each selected key, sorted. */
public final class PastKeys {
    private final KeySet selection;
    private final SpillBuffer values;
    private final DiskSort<PastKey> sorted;

    PastKeys(KeySet selection, Scratch scratch) {
        this.selection = selection;
        this.values = scratch.newBuffer();
        this.sorted = new DiskSort<>(PastKey::read, scratch);
    }

    void add(KeyChange change) throws IOException {
        Key key = Key.of(change.key().toArrayUnsafe());
        if (selection.contains(key)) {
            byte[] value = change.value().toArrayUnsafe();
            sorted.add(
                    change.isDeletion()
                            ? PastKey.absent(key)
                            : new PastKey(
                                    key,
                                    Treatment.State.ofLease(change.lease()),
                                    change.revision(),
                                    values.append(value),
                                    value.length));
        }
    }

    /** Takes the next key, unless it comes after the given one. Nothing can be added from then on. */
    public Optional<PastKey> takeUpTo(Optional<Key> last) throws IOException {
        Optional<Key> key = sorted.nextKey().filter(it -> last.isEmpty() || it.compareTo(last.get()) <= 0);
        Optional<PastKey> newest = Optional.empty();
        while (key.isPresent() && sorted.nextKey().equals(key)) {
            newest = Optional.of(sorted.take());
        }
        return newest;
    }

    public ByteString valueOf(PastKey past) throws IOException {
        return ByteString.fromArrayUnsafe(values.read(past.position(), past.size()));
    }
}
