package io.etcdaws.backup.restore.replay;

import io.etcdaws.backup.changes.ChangeFileListener;
import io.etcdaws.backup.changes.FetchedChanges;
import io.etcdaws.backup.changes.RecordedKeyHash;
import io.etcdaws.backup.changes.UploadSpillBuffer;
import io.etcdaws.platform.datadir.DatabaseFile;
import io.etcdaws.platform.etcd.KeyChange;
import io.etcdaws.platform.protobuf.EtcdFieldNumbers;
import io.etcdaws.platform.protobuf.ProtobufReader;
import io.etcdaws.platform.protobuf.ProtobufWriter;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import org.apache.pekko.util.ByteString;

/**
 * Turns recorded changes into requests in etcd's write-ahead log: one transaction for each revision. etcd then gives every key the revision
 * and version that it had. Unlike its API, the log has no limit on the size of a transaction.
 */
public final class ReplayWalBuilder implements ChangeFileListener, Closeable {

    private static final int DEACTIVATE = 2;

    /**
     * All requests are made as this user. With authentication, etcd checks each request as it applies it, and this user then exists and has all
     * rights.
     */
    private static final ByteString ROOT = ByteString.fromString("root");

    private final WalAppender log;
    private final UploadSpillBuffer.Limits limits;
    private final Map<Long, Long> corrections;
    private final ReplayLeaseTtls leases;
    private final RegrantedLeases outdated;
    private UploadSpillBuffer operations;
    private long operationBytes;

    private ReplayWalBuilder(Path dataDirectory, DatabaseFile snapshot, Map<Long, Long> corrections)
            throws IOException {
        this.corrections = corrections;
        this.leases = new ReplayLeaseTtls(corrections);
        this.outdated = new RegrantedLeases(snapshot, corrections);
        this.log = new WalAppender(dataDirectory);
        this.limits = new UploadSpillBuffer.Limits(1024 * 1024, dataDirectory, Long.MAX_VALUE, 0);
        this.operations = new UploadSpillBuffer(limits);
    }

    /**
     * Appends the changes that the database lacks to the log of a data directory that was just restored.
     *
     * @param hash the recorded hash. etcd compacts as far as the member had when it computed that hash
     * @return the index of the last entry
     */
    public static long write(
            Path dataDirectory, DatabaseFile snapshot, FetchedChanges changes, Optional<RecordedKeyHash> hash)
            throws IOException {
        long compacted = hash.map(RecordedKeyHash::compacted).orElse(-1L);
        Map<Long, Long> corrections;
        try (ReplayWalBuilder first = new ReplayWalBuilder(dataDirectory, snapshot, Map.of())) {
            first.add(snapshot, changes);
            corrections = first.leases.corrections(snapshot);
            if (corrections.isEmpty()) {
                return first.finish(compacted);
            }
            first.log.discard();
        }
        try (ReplayWalBuilder second = new ReplayWalBuilder(dataDirectory, snapshot, corrections)) {
            second.add(snapshot, changes);
            return second.finish(compacted);
        }
    }

    /** Appends a compaction of all history to the log of a data directory that was just restored. */
    static void writeCompaction(Path dataDirectory, DatabaseFile snapshot) throws IOException {
        try (ReplayWalBuilder only = new ReplayWalBuilder(dataDirectory, snapshot, Map.of())) {
            only.endAlarms(snapshot);
            only.finish(snapshot.revision());
        }
    }

    private void add(DatabaseFile snapshot, FetchedChanges changes) throws IOException {
        endAlarms(snapshot);
        changes.read(snapshot.revision(), this);
    }

    private void endAlarms(DatabaseFile snapshot) throws IOException {
        snapshot.visit("alarm", (alarm, _) -> {
            endAlarm(ProtobufReader.of(alarm));
            return true;
        });
    }

    /**
     * Ends an alarm, under which etcd would refuse the writes.
     *
     * @param alarm the member and the kind, as the database stores them
     */
    private void endAlarm(ProtobufReader alarm) throws IOException {
        ProtobufWriter request = new ProtobufWriter().number(EtcdFieldNumbers.ALARM_REQUEST_ACTION, DEACTIVATE);
        while (alarm.next()) {
            boolean isMember = alarm.field() == EtcdFieldNumbers.ALARM_MEMBER_MEMBER_ID;
            request.number(
                    isMember ? EtcdFieldNumbers.ALARM_REQUEST_MEMBER_ID : EtcdFieldNumbers.ALARM_REQUEST_ALARM,
                    alarm.number());
        }
        append(EtcdFieldNumbers.INTERNAL_RAFT_REQUEST_ALARM, request);
    }

    @Override
    public void revisionBegins(long revision, Instant at) throws IOException {
        endRevision();
        for (long id : outdated.takeUnused()) {
            revoke(id);
            grant(id, Objects.requireNonNull(corrections.get(id)));
        }
    }

    @Override
    public void lease(long id, OptionalLong seconds) {
        leases.recorded(id, seconds);
    }

    @Override
    public void laterLease(long id, OptionalLong seconds) {
        leases.recordedLater(id, seconds);
    }

    private void revoke(long id) throws IOException {
        append(
                EtcdFieldNumbers.INTERNAL_RAFT_REQUEST_LEASE_REVOKE,
                new ProtobufWriter().number(EtcdFieldNumbers.LEASE_REVOKE_REQUEST_ID, id));
    }

    private void grant(long id, long seconds) throws IOException {
        append(
                EtcdFieldNumbers.INTERNAL_RAFT_REQUEST_LEASE_GRANT,
                new ProtobufWriter()
                        .number(EtcdFieldNumbers.LEASE_GRANT_REQUEST_TTL, seconds)
                        .number(EtcdFieldNumbers.LEASE_GRANT_REQUEST_ID, id));
    }

    @Override
    public void changed(KeyChange change) throws IOException {
        outdated.changed(change);
        OptionalLong seconds = change.lease() == 0 ? OptionalLong.empty() : leases.use(change.lease());
        if (seconds.isPresent()) {
            grant(change.lease(), seconds.getAsLong());
        }

        ProtobufWriter fields = new ProtobufWriter()
                .bytes(
                        change.isDeletion()
                                ? EtcdFieldNumbers.DELETE_RANGE_REQUEST_KEY
                                : EtcdFieldNumbers.PUT_REQUEST_KEY,
                        change.key());
        byte[] value = change.value().toArrayUnsafe();
        if (!change.isDeletion()) {
            fields.number(EtcdFieldNumbers.PUT_REQUEST_LEASE, change.lease())
                    .begin(EtcdFieldNumbers.PUT_REQUEST_VALUE, value.length);
        }
        ProtobufWriter operation = new ProtobufWriter()
                .begin(
                        change.isDeletion()
                                ? EtcdFieldNumbers.REQUEST_OP_DELETE_RANGE
                                : EtcdFieldNumbers.REQUEST_OP_PUT,
                        (long) fields.size() + value.length)
                .then(fields);
        ProtobufWriter onSuccess = new ProtobufWriter()
                .begin(EtcdFieldNumbers.TXN_REQUEST_SUCCESS, (long) operation.size() + value.length)
                .then(operation);
        operations.write(onSuccess.toBytes());
        operations.write(value);
        operationBytes += onSuccess.size() + value.length;
    }

    private void endRevision() throws IOException {
        if (operationBytes > 0) {
            log.append(
                    request(log).begin(EtcdFieldNumbers.INTERNAL_RAFT_REQUEST_TXN, operationBytes),
                    operationBytes,
                    operations::copyTo);
            operations.discard();
            operations = new UploadSpillBuffer(limits);
            operationBytes = 0;
        }
    }

    /** Appends a compaction up to the revision unless it is negative, commits the log, and returns the index of the last entry. */
    private long finish(long compacted) throws IOException {
        endRevision();
        if (compacted >= 0) {
            append(
                    EtcdFieldNumbers.INTERNAL_RAFT_REQUEST_COMPACTION,
                    new ProtobufWriter().number(EtcdFieldNumbers.COMPACTION_REQUEST_REVISION, compacted));
        }
        log.commit();
        return log.index();
    }

    private void append(int kind, ProtobufWriter content) throws IOException {
        log.append(request(log).message(kind, content), 0, _ -> {});
    }

    /** Begins a request with the highest authentication revision, because etcd refuses a request that is older than the last change of its users. */
    static ProtobufWriter request(WalAppender log) {
        return new ProtobufWriter()
                .message(
                        EtcdFieldNumbers.INTERNAL_RAFT_REQUEST_HEADER,
                        new ProtobufWriter()
                                .number(EtcdFieldNumbers.REQUEST_HEADER_ID, log.index() + 1)
                                .bytes(EtcdFieldNumbers.REQUEST_HEADER_USERNAME, ROOT)
                                .number(EtcdFieldNumbers.REQUEST_HEADER_AUTH_REVISION, Long.MAX_VALUE));
    }

    @Override
    public void close() throws IOException {
        operations.discard();
        log.close();
    }
}
