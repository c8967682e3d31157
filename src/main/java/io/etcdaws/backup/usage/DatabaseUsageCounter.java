package io.etcdaws.backup.usage;

import io.etcdaws.backup.rules.undo.EtcdKey;
import io.etcdaws.backup.rules.undo.KeySet;
import io.etcdaws.backup.rules.usage.DatabaseContents;
import io.etcdaws.backup.rules.usage.KeyUsageRanking;
import io.etcdaws.backup.rules.usage.KeyUsageTotals;
import io.etcdaws.backup.undo.DiskSort;
import io.etcdaws.backup.undo.UndoScratchSpace;
import io.etcdaws.model.etcd.DatabaseStatus;
import io.etcdaws.platform.datadir.DatabaseFile;
import io.etcdaws.platform.protobuf.EtcdFieldNumbers;
import io.etcdaws.platform.protobuf.ProtobufReader;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Counts what a database file holds. It sorts the revisions on the disk, and keeps no value. */
final class DatabaseUsageCounter {
    private static final long NO_SPACE = 1;

    /** One stored write or deletion. The version of a deletion is 0. */
    private record Revision(EtcdKey key, int valueBytes, long version) implements DiskSort.Item {
        static Revision of(ProtobufReader stored) throws IOException {
            EtcdKey key = new EtcdKey("");
            long version = 0;
            while (stored.next()) {
                switch (stored.field()) {
                    case EtcdFieldNumbers.KEY_VALUE_KEY ->
                        key = EtcdKey.of(stored.bytes().toArrayUnsafe());
                    case EtcdFieldNumbers.KEY_VALUE_VERSION -> version = stored.number();
                    case EtcdFieldNumbers.KEY_VALUE_VALUE -> {
                        return new Revision(key, (int) stored.number(), version);
                    }
                    default -> {}
                }
            }
            return new Revision(key, 0, version);
        }

        static Revision read(DataInputStream in) throws IOException {
            return new Revision(EtcdKey.of(in.readNBytes(in.readInt())), in.readInt(), in.readLong());
        }

        @Override
        public byte[] toBytes() {
            byte[] name = key.toBytes();
            return ByteBuffer.allocate(2 * Integer.BYTES + name.length + Long.BYTES)
                    .putInt(name.length)
                    .put(name)
                    .putInt(valueBytes)
                    .putLong(version)
                    .array();
        }
    }

    private DatabaseUsageCounter() {}

    static DatabaseContents of(DatabaseFile file, Optional<KeySet> selection, UndoScratchSpace scratch)
            throws IOException {
        DiskSort<Revision> revisions = new DiskSort<>(Revision::read, scratch);
        long inUse = file.bytesInUse("key", (_, stored) -> {
            revisions.add(Revision.of(ProtobufReader.of(stored)));
            return true;
        });
        KeyUsageRanking all = new KeyUsageRanking();
        KeyUsageRanking selected = new KeyUsageRanking();
        for (Optional<EtcdKey> key = revisions.nextKey(); key.isPresent(); key = revisions.nextKey()) {
            KeyUsageTotals totals = KeyUsageTotals.NONE;
            Revision latest;
            do {
                latest = revisions.take();
                totals = totals.followedBy((long) latest.key.bytes().length() + latest.valueBytes, latest.version == 0);
            } while (revisions.nextKey().equals(key));
            all.add(latest.key, totals, latest.version);
            if (selection.isPresent() && selection.get().contains(latest.key)) {
                selected.add(latest.key, totals, latest.version);
            }
        }
        KeyUsageRanking.Result whole = all.end();
        return new DatabaseContents(
                new DatabaseStatus(file.size(), inUse, isFull(file), false),
                file.revision(),
                file.compacted(),
                whole,
                selection.isPresent() ? selected.end() : whole);
    }

    private static boolean isFull(DatabaseFile file) throws IOException {
        List<Long> alarms = new ArrayList<>();
        file.visit(
                "alarm", (alarm, _) -> alarms.add(ProtobufReader.numberIn(alarm, EtcdFieldNumbers.ALARM_MEMBER_ALARM)));
        return alarms.contains(NO_SPACE);
    }
}
