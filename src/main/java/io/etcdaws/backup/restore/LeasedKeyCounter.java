package io.etcdaws.backup.restore;

import io.etcdaws.backup.replay.LeaseRevoker;
import io.etcdaws.backup.rules.restore.LeasedKeySummary;
import io.etcdaws.backup.rules.undo.EtcdKey;
import io.etcdaws.backup.undo.DiskSort;
import io.etcdaws.backup.undo.UndoScratchSpace;
import io.etcdaws.platform.datadir.DatabaseFile;
import io.etcdaws.platform.protobuf.EtcdFieldNumbers;
import io.etcdaws.platform.protobuf.ProtobufReader;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Optional;

/** Finds the keys that have a lease at the last revision of a database. It sorts their history on the disk, because there can be millions. */
final class LeasedKeyCounter {
    /** Describes one stored write or deletion. */
    private record Change(EtcdKey key, boolean hasLease) implements DiskSort.Item {
        static Change read(DataInputStream in) throws IOException {
            return new Change(EtcdKey.of(in.readNBytes(in.readInt())), in.readBoolean());
        }

        @Override
        public byte[] toBytes() {
            byte[] name = key.toBytes();
            return ByteBuffer.allocate(Integer.BYTES + name.length + 1)
                    .putInt(name.length)
                    .put(name)
                    .put((byte) (hasLease ? 1 : 0))
                    .array();
        }
    }

    private LeasedKeyCounter() {}

    static LeasedKeySummary count(Path database, RestoreWorkspace workspace) throws IOException {
        LeasedKeySummary summary = new LeasedKeySummary();
        try (DatabaseFile file = new DatabaseFile(database)) {
            if (LeaseRevoker.hasLeases(file)) {
                try (UndoScratchSpace scratch = new UndoScratchSpace(workspace.file(""))) {
                    addLeased(historyOf(file, scratch), summary);
                }
            }
        }
        return summary;
    }

    private static DiskSort<Change> historyOf(DatabaseFile file, UndoScratchSpace scratch) throws IOException {
        DiskSort<Change> history = new DiskSort<>(Change::read, scratch);
        file.visit("key", (position, stored) -> {
            EtcdKey key = new EtcdKey("");
            boolean hasLease = false;
            for (ProtobufReader change = ProtobufReader.of(stored); change.next(); ) {
                if (change.field() == EtcdFieldNumbers.KEY_VALUE_KEY) {
                    key = EtcdKey.of(change.bytes().toArrayUnsafe());
                } else if (change.field() == EtcdFieldNumbers.KEY_VALUE_LEASE) {
                    hasLease = change.number() != 0;
                }
            }
            history.add(new Change(key, hasLease));
            return true;
        });
        return history;
    }

    private static void addLeased(DiskSort<Change> history, LeasedKeySummary summary) throws IOException {
        for (Optional<EtcdKey> key = history.nextKey(); key.isPresent(); key = history.nextKey()) {
            Change last = history.take();
            if (last.hasLease() && !history.nextKey().equals(key)) {
                summary.add(last.key());
            }
        }
    }
}
