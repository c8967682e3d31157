package io.etcdaws.platform.datadir;

import io.etcdaws.model.DataDirectory.Identity;
import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.model.etcd.LogPosition;
import io.etcdaws.model.etcd.Member;
import io.etcdaws.model.etcd.MemberId;
import io.etcdaws.platform.files.SizeLimitedReader;
import io.etcdaws.platform.protobuf.EtcdFieldNumbers;
import io.etcdaws.platform.protobuf.ProtobufReader;
import java.io.BufferedInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * Holds the requests in a member's write-ahead log that its database lacks. etcd acknowledges a write once it is in the log, and saves the database
 * only ten times a second. The log learns even later which entries are committed, so the tail has all of them.
 *
 * @param last the last entry that follows the database without a gap
 */
public record WalTail(List<Request> requests, End end, LogPosition last) {
    /** A disk writes a sector wholly or not at all. */
    private static final int SECTOR_BYTES = 512;

    /** Requests from this field on are about the cluster's members and version. A scratch etcd has other members, and would exit. */
    private static final int FIRST_FIELD_OF_CLUSTER = 1300;

    /** The fields of a put, a deletion, a transaction, and the end of a lease. */
    private static final Set<Integer> WRITES = Set.of(
            4, 5, EtcdFieldNumbers.INTERNAL_RAFT_REQUEST_TXN, EtcdFieldNumbers.INTERNAL_RAFT_REQUEST_LEASE_REVOKE);

    /** {@code etcdctl backup} replaces the members in its copy of the database with this one, and gives the log another id. */
    private static final String MEMBER_OF_ETCDCTL_BACKUP = "etcdctl-v2-backup";

    /** Says how the log ends. */
    public enum End {
        WHOLE,
        /**
         * The last record is unfinished, or no room follows it. A crash leaves such a log, and etcd has acknowledged nothing that it lacks. A copy
         * that was interrupted looks the same.
         */
        ABRUPT,
        /** The log is missing, cut off or damaged, so acknowledged requests may be missing. */
        BROKEN
    }

    /** Says where a request is in a file of the log. */
    public record Request(LogPosition entry, Path file, long offset, long length) {
        public void copyTo(OutputStream out) throws IOException {
            try (FileChannel in = FileChannel.open(file)) {
                ByteBuffer part = ByteBuffer.allocate((int) Math.min(length, 64 * SizeLimitedReader.KIB));
                for (long done = 0; done < length; done += part.position()) {
                    if (in.read(part.clear().limit((int) Math.min(part.capacity(), length - done)), offset + done)
                            < 0) {
                        throw new EOFException(file + " has become shorter");
                    }
                    out.write(part.array(), 0, part.position());
                }
            }
        }

        private Set<Integer> fields() throws IOException {
            Set<Integer> fields = new HashSet<>();
            try (FileChannel channel = FileChannel.open(file).position(offset)) {
                ProtobufReader request =
                        new ProtobufReader(new BufferedInputStream(Channels.newInputStream(channel)), length);
                while (request.next()) {
                    fields.add(request.field());
                }
            }
            return fields;
        }
    }

    /** Reads what follows a database in the log. The tail is empty if the log is missing, or does not continue that database. */
    public static WalTail of(Path database, Path log) throws IOException {
        long applied;
        try (DatabaseFile file = new DatabaseFile(database)) {
            applied = file.appliedEntry();
        }
        if (applied == 0) {
            return new WalTail(List.of(), End.WHOLE, LogPosition.UNKNOWN);
        }
        NavigableMap<Long, Request> entries = new TreeMap<>();
        List<Path> files = filesAfter(applied, log);
        End end = End.BROKEN;
        boolean lacksRecords = false;
        for (Path file : files) {
            long validBytes = readEntries(file, applied, entries);
            if (file.equals(files.getLast())) {
                end = endOfNewest(file, validBytes);
            } else {
                lacksRecords |= !hasOnlyZerosFrom(validBytes, file);
            }
        }
        List<Request> requests = new ArrayList<>();
        LogPosition last =
                Optional.ofNullable(entries.remove(applied)).map(Request::entry).orElse(new LogPosition(0, applied));
        for (long index = applied + 1; entries.containsKey(index); index++) {
            Request request = Objects.requireNonNull(entries.remove(index));
            last = request.entry();
            Set<Integer> fields = request.fields();
            // Only requests of the v3 API have a header.
            if (fields.contains(EtcdFieldNumbers.INTERNAL_RAFT_REQUEST_HEADER)
                    && Collections.max(fields) < FIRST_FIELD_OF_CLUSTER) {
                requests.add(request);
            }
        }
        return new WalTail(List.copyOf(requests), lacksRecords || !entries.isEmpty() ? End.BROKEN : end, last);
    }

    private static End endOfNewest(Path file, long validBytes) throws IOException {
        long size = Files.size(file);
        if (hasOnlyZerosFrom(validBytes, file)) {
            // etcd reserves room in its newest file, but gives that room back when it repairs the file after a crash.
            return validBytes < size ? End.WHOLE : End.ABRUPT;
        }
        ByteBuffer frame = ByteBuffer.allocate(Long.BYTES).order(ByteOrder.LITTLE_ENDIAN);
        try (FileChannel in = FileChannel.open(file)) {
            in.read(frame, validBytes);
        }
        long record = validBytes + Long.BYTES;
        long lastByte = record + WalIdReader.length(frame.getLong(0)) - 1;
        long lastSector = Math.max(record, lastByte - lastByte % SECTOR_BYTES);
        return lastByte < size && hasOnlyZerosFrom(lastSector, file) ? End.ABRUPT : End.BROKEN;
    }

    /** Returns whether a log belongs to none of the members in a database. A database that names no member cannot tell. */
    public static boolean isOfOtherCluster(Path database, Path log) throws IOException {
        try (DatabaseFile file = new DatabaseFile(database)) {
            List<MemberId> members = file.members().stream()
                    .filter(it -> !it.name().equals(MEMBER_OF_ETCDCTL_BACKUP))
                    .map(Member::id)
                    .toList();
            Optional<MemberId> owner = WalIdReader.readIdentity(log).map(Identity::member);
            return !members.isEmpty() && owner.isPresent() && !members.contains(owner.get());
        }
    }

    public static Optional<ClusterId> clusterOf(Path log) throws IOException {
        return WalIdReader.readIdentity(log).map(Identity::cluster);
    }

    /** Returns the oldest file first. The name of a file ends with the index of its first entry. */
    private static List<Path> filesAfter(long applied, Path log) throws IOException {
        List<Path> oldestFirst = new ArrayList<>();
        for (Path file : WalIdReader.in(log).files()) {
            oldestFirst.addFirst(file);
            if (file.toString().replaceFirst(".*-", "").compareTo(String.format(Locale.ROOT, "%016x.wal", applied + 1))
                    <= 0) {
                break;
            }
        }
        return oldestFirst;
    }

    private static boolean hasOnlyZerosFrom(long offset, Path file) throws IOException {
        byte[] zeros = new byte[64 * SizeLimitedReader.KIB];
        byte[] part = new byte[zeros.length];
        try (InputStream in = Files.newInputStream(file)) {
            in.skipNBytes(offset);
            for (int length = in.read(part); length > 0; length = in.read(part)) {
                if (!Arrays.equals(part, 0, length, zeros, 0, length)) {
                    return false;
                }
            }
            return true;
        }
    }

    /** Returns where the valid records of the file end. */
    private static long readEntries(Path file, long applied, NavigableMap<Long, Request> entries) throws IOException {
        return new WalReader(new WalReader.Listener() {
                    @Override
                    public void entry(long index, byte[] request) {
                        entries.tailMap(index).clear();
                    }

                    @Override
                    public void requestAt(LogPosition entry, long offset, long length) {
                        if (entry.index() >= applied) {
                            entries.put(entry.index(), new Request(entry, file, offset, length));
                        }
                    }

                    @Override
                    public void snapshot(long index) {}
                })
                .readFile(file);
    }

    /** Returns by how much these requests raise the revision at most. */
    public long mostRevisions() throws IOException {
        long writes = 0;
        for (Request request : requests) {
            writes += Collections.disjoint(request.fields(), WRITES) ? 0 : 1;
        }
        return writes;
    }
}
