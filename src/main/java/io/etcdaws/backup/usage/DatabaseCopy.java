package io.etcdaws.backup.usage;

import io.etcdaws.backup.BackupReader;
import io.etcdaws.backup.rules.undo.KeySet;
import io.etcdaws.backup.rules.usage.DatabaseContents;
import io.etcdaws.backup.snapshot.ChecksumVerifyingStream;
import io.etcdaws.backup.snapshot.Snapshot;
import io.etcdaws.backup.undo.UndoScratchSpace;
import io.etcdaws.membership.ClusterAccess;
import io.etcdaws.model.Observation;
import io.etcdaws.model.PeerState;
import io.etcdaws.model.advice.EtcdAwsCommand;
import io.etcdaws.model.advice.Fix;
import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.model.etcd.HostAddress;
import io.etcdaws.model.etcd.SnapshotId;
import io.etcdaws.platform.CommandFailedException;
import io.etcdaws.platform.ExitCode;
import io.etcdaws.platform.datadir.DatabaseFile;
import io.etcdaws.platform.etcd.EtcdException;
import io.etcdaws.platform.etcd.MemberSnapshot;
import io.etcdaws.platform.etcd.client.MemberMetrics;
import io.etcdaws.platform.etcd.credentials.CredentialsException;
import io.etcdaws.platform.files.FileErrors;
import io.etcdaws.platform.os.Threads;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A copy of the database in the scratch directory, and what its source knows beside it.
 *
 * @param source for people
 * @param quota the smallest of all members, because one full member stops all writes
 * @param lastCompaction empty if no member reports it
 */
public record DatabaseCopy(
        Path file,
        String source,
        ClusterId cluster,
        Instant takenAt,
        OptionalLong quota,
        Optional<Instant> lastCompaction) {
    private static final Logger log = LoggerFactory.getLogger(DatabaseCopy.class);
    private static final String FILE = "snapshot.db";
    private static final int BUFFER_BYTES = 256 * 1024;

    /** Takes a snapshot, of this node's member if possible. It is empty if no voter answers. */
    public static Optional<DatabaseCopy> ofMember(ClusterAccess access, Observation seen, UndoScratchSpace scratch)
            throws IOException, CredentialsException {
        Map<HostAddress, PeerState.Serving> voters = new LinkedHashMap<>();
        seen.peers().forEach((address, state) -> {
            if (state instanceof PeerState.Serving serving
                    && !serving.learner()
                    && seen.clusters().serving().stream().allMatch(serving.cluster()::equals)) {
                voters.put(address, serving);
            }
        });
        var chosen = voters.entrySet().stream()
                .max(Comparator.comparing((Map.Entry<HostAddress, PeerState.Serving> it) ->
                                it.getValue().healthy())
                        .thenComparing(it -> it.getKey().equals(seen.self().address())));
        if (chosen.isEmpty()) {
            return Optional.empty();
        }
        HostAddress address = chosen.get().getKey();
        PeerState.Serving member = chosen.get().getValue();
        List<MemberMetrics> metrics = metricsOf(voters.keySet(), access);
        scratch.requireSpace(member.database().size());
        Path file = scratch.directory().resolve(FILE);
        try (MemberSnapshot snapshot = access.snapshot(address);
                OutputStream out = new BufferedOutputStream(Files.newOutputStream(file), BUFFER_BYTES)) {
            ChecksumVerifyingStream.of(snapshot).transferTo(out);
        }
        return Optional.of(new DatabaseCopy(
                file,
                "the member at " + address,
                member.cluster(),
                Threads.wallClock(),
                metrics.stream().flatMapToLong(it -> it.quota().stream()).min(),
                metrics.stream().flatMap(it -> it.lastCompaction().stream()).max(Comparator.naturalOrder())));
    }

    private static List<MemberMetrics> metricsOf(Set<HostAddress> members, ClusterAccess access)
            throws CredentialsException {
        List<MemberMetrics> metrics = new ArrayList<>();
        for (HostAddress member : members) {
            try {
                metrics.add(EtcdException.await(access.client().metrics(access.endpoint(member))));
            } catch (EtcdException e) {
                log.warn("cannot read the quota of {}: {}", member, e.getMessage());
            }
        }
        return metrics;
    }

    /** Fetches the newest snapshot. The later changes cannot be added, because compactions are not recorded. */
    public static DatabaseCopy ofBackup(BackupReader backup, UndoScratchSpace scratch)
            throws IOException, CommandFailedException {
        Optional<SnapshotId> newest = backup.files().newest(Threads.wallClock());
        Snapshot snapshot = backup.catalog().readable().stream()
                .filter(it -> newest.equals(Optional.of(it.id())))
                .findFirst()
                .orElseThrow(() -> new CommandFailedException(
                        ExitCode.REFUSED,
                        backup + " has no good snapshot",
                        Fix.of("list the snapshots", EtcdAwsCommand.listSnapshotsFrom(backup.toString()))));
        String later = backup.lastChangesAfter(snapshot.version())
                .map(it -> " (without the later changes up to revision " + it.last() + ")")
                .orElse("");
        scratch.requireSpace(snapshot.size());
        return new DatabaseCopy(
                backup.fetch(snapshot, scratch.directory().resolve(FILE)),
                "snapshot " + snapshot.id() + later,
                snapshot.id().cluster(),
                snapshot.takenAt(),
                snapshot.quota(),
                Optional.empty());
    }

    /** Deletes the copy, which has all secrets. */
    public DatabaseContents count(Optional<KeySet> selection, UndoScratchSpace scratch) throws IOException {
        try (DatabaseFile database = new DatabaseFile(file)) {
            Files.delete(file);
            return DatabaseUsageCounter.of(database, selection, scratch);
        }
    }

    /** A time from which on the whole history is kept. Without a member's word, the oldest snapshot after the compacted revision gives it. */
    public Optional<Instant> historySince(long compacted, Optional<BackupReader> backup) {
        if (lastCompaction.isPresent() || compacted == 0 || backup.isEmpty()) {
            return lastCompaction;
        }
        try {
            return backup.get().trusted(backup.get().histories().presentOf(cluster)).stream()
                    .filter(it -> it.revision() > compacted)
                    .map(Snapshot::takenAt)
                    .min(Comparator.naturalOrder());
        } catch (IOException e) {
            log.warn("cannot tell when the history was last compacted: {}", FileErrors.describe(e));
            return Optional.empty();
        }
    }
}
