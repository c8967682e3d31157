package io.etcdaws.backup.undo;

import io.etcdaws.backup.rules.undo.EtcdKey;
import io.etcdaws.backup.rules.undo.KeySet;
import io.etcdaws.backup.rules.undo.KeyUndoAction;
import io.etcdaws.platform.etcd.KeyChange;
import java.io.IOException;
import java.util.Optional;
import org.apache.pekko.util.ByteString;

/** Takes changes in the order in which they were made, and then hands out the last state of each selected key, sorted. */
public final class LastKeyStateCollector {
    private final KeySet selection;
    private final SpillBuffer values;
    private final DiskSort<KeyAtRevision> sorted;

    LastKeyStateCollector(KeySet selection, UndoScratchSpace scratch) {
        this.selection = selection;
        this.values = scratch.newBuffer();
        this.sorted = new DiskSort<>(KeyAtRevision::read, scratch);
    }

    void add(KeyChange change) throws IOException {
        EtcdKey key = EtcdKey.of(change.key().toArrayUnsafe());
        if (selection.contains(key)) {
            byte[] value = change.value().toArrayUnsafe();
            sorted.add(
                    change.isDeletion()
                            ? KeyAtRevision.absent(key)
                            : new KeyAtRevision(
                                    key,
                                    KeyUndoAction.State.ofLease(change.lease()),
                                    change.revision(),
                                    values.append(value),
                                    value.length));
        }
    }

    /** Takes the next key, unless it comes after the given one. Nothing can be added from then on. */
    public Optional<KeyAtRevision> takeUpTo(Optional<EtcdKey> last) throws IOException {
        Optional<EtcdKey> key = sorted.nextKey().filter(it -> last.isEmpty() || it.compareTo(last.get()) <= 0);
        Optional<KeyAtRevision> newest = Optional.empty();
        while (key.isPresent() && sorted.nextKey().equals(key)) {
            newest = Optional.of(sorted.take());
        }
        return newest;
    }

    public ByteString valueOf(KeyAtRevision past) throws IOException {
        return ByteString.fromArrayUnsafe(values.read(past.position(), past.size()));
    }
}
