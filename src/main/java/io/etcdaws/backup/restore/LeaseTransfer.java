package io.etcdaws.backup.restore;

import io.etcdaws.backup.restore.rules.LeasedKeySummary;
import io.etcdaws.backup.restore.rules.LeasesAndUsers;
import io.etcdaws.backup.rules.undo.EtcdKey;
import io.etcdaws.backup.undo.DiskSort;
import io.etcdaws.backup.undo.UndoScratchSpace;
import io.etcdaws.platform.datadir.DatabaseEditor;
import io.etcdaws.platform.datadir.DatabaseFile;
import io.etcdaws.platform.protobuf.EtcdFieldNumbers;
import io.etcdaws.platform.protobuf.ProtobufReader;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import java.util.zip.CRC32C;

/**
 * Gives a database the leases of another one. Each key that has a lease in either of them gets the state that it has in the other one.
 *
 * <p>Such a key loses its whole history, because etcd would otherwise derive its create revision and its version from that history. The changes are
 * sorted on the disk, because there can be millions of keys, and millions of revisions of one key.
 */
final class LeaseTransfer {
    private static final String LEASES = "lease";

    /** A position in the bucket of keys has a revision, a separator and a number. That of a deletion has one more byte. */
    private static final int POSITION_BYTES = 17;

    private static final int FILTER_BITS = 1 << 25;

    /** Describes one stored write or deletion. */
    private record Change(EtcdKey key, EtcdKey position, long lease, long checksum) implements DiskSort.Item {
        /** What a write takes on the disk beside its key. */
        static final int FIXED_BYTES = 2 * Integer.BYTES + POSITION_BYTES + 2 * Long.BYTES;

        static Change read(DataInputStream in) throws IOException {
            return new Change(readKey(in), readKey(in), in.readLong(), in.readLong());
        }

        @Override
        public byte[] toBytes() {
            return write(key, position, lease, checksum);
        }

        long revision() {
            return bytesOf(position).getLong(0);
        }

        boolean isWrite() {
            return position.bytes().length() == POSITION_BYTES;
        }
    }

    /** Says which position of the other database a position gets its content from. Without one, it is deleted. */
    private record Move(EtcdKey key, EtcdKey from) implements DiskSort.Item {
        static final EtcdKey NOWHERE = new EtcdKey("");
        static final int DELETION_BYTES = 2 * Integer.BYTES + POSITION_BYTES;

        static Move read(DataInputStream in) throws IOException {
            return new Move(readKey(in), readKey(in));
        }

        @Override
        public byte[] toBytes() {
            return write(key, from);
        }
    }

    private final DatabaseFile data;
    private final Optional<DatabaseFile> from;
    private final boolean isRepeated;
    private final long[] leases;
    private final BitSet leasesWithKeys = new BitSet();
    private final LeasedKeySummary kept = new LeasedKeySummary();
    private final LeasedKeySummary ended = new LeasedKeySummary();

    /** Has a bit for each key that has had a lease. Most other keys are then not sorted. */
    private final BitSet filter = new BitSet();

    /** The highest number in any position so far. Two histories can have different keys at one position. */
    private long lastNumber;

    /** An estimate, because it lacks the changes of those keys that have no lease. */
    private long bytesToSort;

    private Optional<DiskSort<Move>> moves = Optional.empty();

    /**
     * {@code from} may be the data itself. If it is empty, all leases end.
     *
     * @param isRepeated whether another transfer follows. The data's keys without a lease then stay, because that transfer could not bring them back
     */
    LeaseTransfer(DatabaseFile data, Optional<DatabaseFile> from, boolean isRepeated) throws IOException {
        this.isRepeated = isRepeated;
        this.data = data;
        this.from = from;
        this.leases = from.isPresent() ? leasesIn(from.get()) : new long[0];
    }

    private static long[] leasesIn(DatabaseFile file) throws IOException {
        LongStream.Builder ids = LongStream.builder();
        file.visit(LEASES, (id, _) -> {
            ids.add(id.getLong(0));
            return true;
        });
        return ids.build().sorted().toArray();
    }

    /** Compares the keys of both databases. The scratch space must stay open until the last call of {@link #passTo}. */
    LeasesAndUsers.Leases compare(UndoScratchSpace scratch) throws IOException {
        if (leasesIn(data).length > 0) {
            addToFilter(data, other().isPresent() || from.isEmpty() ? Move.DELETION_BYTES : 0);
        }
        if (leases.length > 0 && other().isPresent()) {
            addToFilter(other().get(), 0);
        }
        if (!filter.isEmpty()) {
            scratch.requireSpaceForBuffers(bytesToSort);
            moves = Optional.of(compareKeys(scratch));
        }
        LeasesAndUsers.Origin origin = other().isPresent() ? LeasesAndUsers.Origin.NEWEST : LeasesAndUsers.Origin.DATA;
        return new LeasesAndUsers.Leases(from.isEmpty() ? LeasesAndUsers.Origin.NONE : origin, kept, ended);
    }

    /** Passes the changes to an editor of the data. With {@code needKeys}, each lease without a key ends. */
    void passTo(DatabaseEditor editor, boolean needKeys) throws IOException {
        if (moves.isPresent()) {
            DiskSort<Move> sorted = moves.get();
            sorted.rewind();
            if (sorted.nextKey().isPresent()) {
                editor.edit(data, DatabaseFile.KEYS, () -> nextEdit(sorted));
            }
        }
        editor.replaceIfDifferent(data, LEASES, visitor -> visitLeases(needKeys, visitor));
    }

    private Optional<DatabaseFile> other() {
        return from.filter(it -> !it.equals(data));
    }

    private void visitLeases(boolean needKeys, DatabaseFile.Visitor visitor) throws IOException {
        if (from.isPresent()) {
            from.get()
                    .visit(
                            LEASES,
                            (id, stored) ->
                                    (needKeys && !leasesWithKeys.get(Arrays.binarySearch(leases, id.getLong(0))))
                                            || visitor.visit(id, stored));
        }
    }

    private void addToFilter(DatabaseFile file, int bytesOfMove) throws IOException {
        file.visit(DatabaseFile.KEYS, (_, stored) -> {
            if (leaseIn(stored) != 0) {
                EtcdKey key = keyIn(stored);
                filter.set(bitOf(key));
                bytesToSort += Change.FIXED_BYTES + key.bytes().length() + bytesOfMove;
            }
            return true;
        });
    }

    /** Sorts the changes by their keys. The last change of each key comes first. */
    private DiskSort<Change> historyOf(Optional<DatabaseFile> file, UndoScratchSpace scratch) throws IOException {
        DiskSort<Change> history = new DiskSort<>(Change::read, scratch);
        if (file.isPresent()) {
            file.get().visitBackwards(DatabaseFile.KEYS, (position, stored) -> {
                lastNumber = Math.max(lastNumber, position.getLong(POSITION_BYTES - Long.BYTES));
                EtcdKey key = keyIn(stored);
                if (filter.get(bitOf(key))) {
                    CRC32C checksum = new CRC32C();
                    checksum.update(stored.duplicate());
                    history.add(new Change(key, keyOf(position), leaseIn(stored), checksum.getValue()));
                }
                return true;
            });
        }
        return history;
    }

    private DiskSort<Move> compareKeys(UndoScratchSpace scratch) throws IOException {
        DiskSort<Change> ofData = historyOf(Optional.of(data), scratch);
        DiskSort<Change> ofOther = historyOf(other(), scratch);
        DiskSort<Move> sorted = new DiskSort<>(Move::read, scratch);
        while (ofData.nextKey().isPresent() || ofOther.nextKey().isPresent()) {
            EtcdKey key = Stream.concat(ofData.nextKey().stream(), ofOther.nextKey().stream())
                    .min(EtcdKey::compareTo)
                    .orElseThrow();
            Optional<Change> last = take(key, ofData);
            Optional<Change> then = last.filter(Change::isWrite);
            Optional<Change> now =
                    from.equals(Optional.of(data)) ? then : take(key, ofOther).filter(Change::isWrite);
            count(then, now);
            boolean follows = hasLease(then) || (hasLease(now) && (then.isEmpty() || !isRepeated));
            if (follows && !isSame(then, now)) {
                for (Optional<Change> old = last; old.isPresent(); old = take(key, ofData)) {
                    sorted.add(new Move(old.get().position(), Move.NOWHERE));
                }
                if (now.isPresent()) {
                    sorted.add(new Move(
                            freePositionIn(now.get().revision()), now.get().position()));
                }
            }
            skip(key, ofData);
            skip(key, ofOther);
        }
        return sorted;
    }

    /** Takes the latest change of a key that the history still has. */
    private static Optional<Change> take(EtcdKey key, DiskSort<Change> history) throws IOException {
        return history.nextKey().equals(Optional.of(key)) ? Optional.of(history.take()) : Optional.empty();
    }

    private static void skip(EtcdKey key, DiskSort<Change> history) throws IOException {
        while (history.nextKey().equals(Optional.of(key))) {
            history.take();
        }
    }

    private void count(Optional<Change> then, Optional<Change> now) {
        if (hasLease(now) || (hasLease(then) && now.isPresent())) {
            kept.add(now.orElseThrow().key());
            int lease = Arrays.binarySearch(leases, now.orElseThrow().lease());
            if (lease >= 0) {
                leasesWithKeys.set(lease);
            }
        } else if (hasLease(then)) {
            ended.add(then.orElseThrow().key());
        }
    }

    private static boolean hasLease(Optional<Change> key) {
        return key.filter(it -> it.lease() != 0).isPresent();
    }

    private static boolean isSame(Optional<Change> then, Optional<Change> now) {
        return then.isPresent()
                && now.isPresent()
                && then.get().revision() == now.get().revision()
                && then.get().checksum() == now.get().checksum();
    }

    private EtcdKey freePositionIn(long revision) {
        return EtcdKey.of(ByteBuffer.allocate(POSITION_BYTES)
                .putLong(revision)
                .put((byte) '_')
                .putLong(++lastNumber)
                .array());
    }

    private Optional<DatabaseEditor.Edit> nextEdit(DiskSort<Move> sorted) throws IOException {
        if (sorted.nextKey().isEmpty()) {
            return Optional.empty();
        }
        Move move = sorted.take();
        return Optional.of(new DatabaseEditor.Edit(
                bytesOf(move.key()),
                move.from().equals(Move.NOWHERE)
                        ? Optional.empty()
                        : Optional.of(from.orElseThrow()
                                .find(DatabaseFile.KEYS, bytesOf(move.from()))
                                .orElseThrow(() -> new IOException("the keys of the database are not in order")))));
    }

    private static int bitOf(EtcdKey key) {
        return key.hashCode() & (FILTER_BITS - 1);
    }

    private static long leaseIn(ByteBuffer stored) throws IOException {
        return ProtobufReader.numberIn(stored, EtcdFieldNumbers.KEY_VALUE_LEASE);
    }

    /** The entry with which etcd's tool raises the revision has no key. */
    private static EtcdKey keyIn(ByteBuffer stored) throws IOException {
        for (ProtobufReader change = ProtobufReader.of(stored); change.next(); ) {
            if (change.field() == EtcdFieldNumbers.KEY_VALUE_KEY) {
                return EtcdKey.of(change.bytes().toArrayUnsafe());
            }
        }
        return new EtcdKey("");
    }

    static EtcdKey keyOf(ByteBuffer bytes) {
        return new EtcdKey(StandardCharsets.ISO_8859_1.decode(bytes.duplicate()).toString());
    }

    private static ByteBuffer bytesOf(EtcdKey key) {
        return ByteBuffer.wrap(key.toBytes());
    }

    private static EtcdKey readKey(DataInputStream in) throws IOException {
        return EtcdKey.of(in.readNBytes(in.readInt()));
    }

    private static byte[] write(EtcdKey first, EtcdKey second, long... numbers) {
        ByteBuffer bytes = ByteBuffer.allocate(
                2 * Integer.BYTES + first.bytes().length() + second.bytes().length() + numbers.length * Long.BYTES);
        for (EtcdKey key : List.of(first, second)) {
            bytes.putInt(key.bytes().length()).put(key.toBytes());
        }
        Arrays.stream(numbers).forEach(bytes::putLong);
        return bytes.array();
    }
}
