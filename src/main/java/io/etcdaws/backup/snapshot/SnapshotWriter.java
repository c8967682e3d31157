package io.etcdaws.backup.snapshot;

import io.etcdaws.backup.rules.SnapshotProvenance;
import io.etcdaws.backup.snapshot.Snapshot.SnapshotMember;
import io.etcdaws.backup.store.AdaptiveGzip;
import io.etcdaws.backup.store.DirectoryStore;
import io.etcdaws.backup.store.SnapshotStore;
import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.model.etcd.SnapshotId;
import io.etcdaws.platform.datadir.DamagedSnapshotException;
import io.etcdaws.platform.etcd.MemberSnapshot;
import io.etcdaws.platform.os.Stopwatch;
import io.etcdaws.platform.os.Threads;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes the two files of a snapshot: first its data, then the description that makes it count.
 *
 * <p>Limit: a snapshot that was taken during writes can hold a few more revisions than its description says. Messages
 * therefore say "at least" until the data was read.
 */
public final class SnapshotWriter {
    private static final int BUFFER_BYTES = 128 * 1024;

    private static final int MOST_UPLOADS = 3;
    private static final Logger log = LoggerFactory.getLogger(SnapshotWriter.class);

    private final SnapshotRepository snapshots;
    private final SnapshotStore store;
    private final String prefix;
    private final SnapshotStreamSpooler.Limits limits;
    private final boolean beforeRestore;
    private final Function<MemberSnapshot, SnapshotProvenance> provenance;

    /**
     * Holds the snapshot that has the name in the end. {@code own} is false if another node was faster. {@code lacksNothing} is true if the snapshot
     * has all that the member had.
     */
    record Result(Snapshot snapshot, boolean own, boolean lacksNothing) {}

    public interface Origin<E extends Exception> {
        MemberSnapshot open() throws E;
    }

    SnapshotWriter(
            SnapshotRepository snapshots,
            SnapshotStreamSpooler.Limits limits,
            boolean beforeRestore,
            Function<MemberSnapshot, SnapshotProvenance> provenance) {
        this.snapshots = snapshots;
        this.store = snapshots.group().store();
        this.prefix = snapshots.group().directory();
        this.limits = limits;
        this.beforeRestore = beforeRestore;
        this.provenance = provenance;
    }

    public Instant now() throws IOException {
        return snapshots.now();
    }

    SnapshotWriter withoutTimeout() {
        return new SnapshotWriter(snapshots, limits.withoutTimeout(), beforeRestore, provenance);
    }

    public SnapshotWriter beforeRestore() {
        return new SnapshotWriter(snapshots, limits, true, provenance);
    }

    public SnapshotWriter from(SnapshotProvenance member, SnapshotConfirmer confirmer) {
        return new SnapshotWriter(snapshots, limits, beforeRestore, sent -> member.with(confirmer.confirm(sent)));
    }

    /** Saves what a member streams in a single new file, as {@code etcdctl snapshot save} does. */
    public static void saveFile(MemberSnapshot member, Path file) throws IOException {
        Path absolute = file.toAbsolutePath();
        DirectoryStore directory = new DirectoryStore(absolute.resolveSibling(""));
        try (SnapshotStreamSpooler spool = SnapshotStreamSpooler.start(
                        member, SnapshotStreamSpooler.Limits.USUAL, ChecksumVerifyingStream.of(member)::transferTo);
                SnapshotStore.Upload upload = directory.createFile(String.valueOf(absolute.getFileName()))) {
            spool.transferTo(upload);
            if (!upload.commit()) {
                throw new FileAlreadyExistsException(file + " exists; name a new file");
            }
        }
    }

    /**
     * Saves what a member streams under the name {@code at}, or under a later name if an incomplete snapshot has that one. Returns empty if a
     * complete snapshot has the name, such as one that another node has just saved.
     */
    public <E extends Exception> Optional<Snapshot> saveFrom(Origin<E> origin, Instant at, Instant now)
            throws IOException, E {
        Result result = save(origin, at, now);
        return result.own() ? Optional.of(result.snapshot()) : Optional.empty();
    }

    /** Saves a snapshot. If the store loses the upload, or an incomplete snapshot has the name, it starts again with a new stream. */
    <E extends Exception> Result save(Origin<E> origin, Instant at, Instant now) throws IOException, E {
        Instant named = at;

        Stopwatch stopwatch = Threads.stopwatch();
        for (int uploads = 1; ; uploads++) {
            // Pruning goes by the store's clock, which may have jumped since the first upload.
            Instant ofStore = uploads == 1 ? now : snapshots.now();
            try (MemberSnapshot member = origin.open()) {
                SnapshotId id = new SnapshotId(historyOf(member.cluster()), named);
                Instant begun = Collections.max(List.of(ofStore, now.plus(stopwatch.elapsed())));
                Optional<Result> result = write(id, member, now, begun);
                if (result.isPresent()) {
                    return result.get();
                }
                if (uploads == MOST_UPLOADS) {
                    throw new IOException("incomplete snapshots have this name and the ones before it: " + store + "/"
                            + prefix + id + ". Try again");
                }
                log.info("an incomplete snapshot has the name {}; the upload starts again with another name", id);
                named = Collections.max(List.of(now, named.plusSeconds(1)));
            } catch (SnapshotStore.UploadLost e) {
                if (uploads == MOST_UPLOADS) {
                    throw new IOException(
                            e.getMessage() + ". The store has discarded " + uploads + " uploads in a row."
                                    + " Check for another program that deletes files or aborts uploads there",
                            e.getCause());
                }
                log.warn("{}; the upload starts again", e.getMessage());
            }
        }
    }

    /**
     * Writes both files, or returns empty if an incomplete or suspect snapshot has that name. Nothing is left behind if the stream breaks or its checksum
     * does not match.
     */
    private Optional<Result> write(SnapshotId id, MemberSnapshot member, Instant now, Instant begun)
            throws IOException {
        ChecksumVerifyingStream data = ChecksumVerifyingStream.of(member);
        try (SnapshotStreamSpooler spool = SnapshotStreamSpooler.start(member, limits, to -> compress(data, to));
                SnapshotStore.Upload upload = store.create(prefix + id + SnapshotRepository.DATA)) {
            spool.transferTo(upload);
            if (hasOnlyDescription(id)) {
                return Optional.empty();
            }
            if (!upload.commit()) {
                return snapshots.trusted(id).map(other -> new Result(other, false, hasAllOf(other, member)));
            }
        }
        List<SnapshotMember> members = member.members().stream()
                .map(it ->
                        new SnapshotMember(it.name(), it.peerUrls().getFirst().text()))
                .toList();
        // The store's time was read earlier, and long ago if an upload has hung since.
        Instant takenAt = now.plusSeconds(Duration.between(now, begun).toSeconds());
        Snapshot saved = new Snapshot(
                id,
                takenAt,
                member.revision(),
                data.databaseSize(),
                data.sha256(),
                member.version(),
                members,
                beforeRestore,
                provenance
                        .apply(member)
                        .savedBy(member.from())
                        .withClusterTag(snapshots.group().filter().map(ForeignClusterFilter::ownKey)),
                member.times().stream().map(it -> it.orAt(now).orAt(begun)).toList(),
                member.quota(),
                member.usersVersion());
        // If this fails, the data stays: the description may have arrived although its answer did not.
        if (!store.writeText(prefix + id + SnapshotRepository.DESCRIPTION, saved.toJson())) {
            deleteDataUnlessDescribed(id);
            return Optional.empty();
        }
        return Optional.of(new Result(saved, true, true));
    }

    /** A store that cannot list still gets the snapshot. If that goes into an abandoned history, a restore notices it by its time. */
    private ClusterId historyOf(ClusterId cluster) {
        try {
            return snapshots.historiesOf(cluster).presentOf(cluster);
        } catch (IOException _) {
            return cluster;
        }
    }

    /** A change of users raises no revision. A snapshot from before a restore is left out when the latest data is chosen. */
    private static boolean hasAllOf(Snapshot snapshot, MemberSnapshot member) {
        return snapshot.revision() >= member.revision()
                && !snapshot.beforeRestore()
                && snapshot.usersVersion().orElse(-1) >= member.usersVersion().orElse(Long.MAX_VALUE);
    }

    /** Returns whether a description lacks its data. New data beside it would look like a whole snapshot, and pruning would rely on it. */
    private boolean hasOnlyDescription(SnapshotId id) {
        try {
            List<String> files = store.list(prefix + id + ".");
            return files.contains(prefix + id + SnapshotRepository.DESCRIPTION)
                    && !files.contains(prefix + id + SnapshotRepository.DATA);
        } catch (IOException _) {
            // A store that cannot list still gets the snapshot.
            return false;
        }
    }

    /**
     * Deletes the data only if it does not match the description. If the store has lost this node's data, another node may have saved a whole snapshot of
     * the same name.
     */
    private void deleteDataUnlessDescribed(SnapshotId id) throws IOException {
        Optional<Snapshot> described = snapshots.readable(id);
        if (described.isPresent()) {
            try (InputStream data = snapshots.open(described.get())) {
                data.transferTo(OutputStream.nullOutputStream());
            } catch (DamagedSnapshotException _) {
                store.delete(prefix + id + SnapshotRepository.DATA);
            }
        }
    }

    private static void compress(InputStream data, OutputStream to) throws IOException {
        AdaptiveGzip compressed = new AdaptiveGzip(to, BUFFER_BYTES);
        try {
            OutputStream pieces = new BufferedOutputStream(compressed, BUFFER_BYTES);
            data.transferTo(pieces);
            pieces.flush();
            compressed.finish();
        } finally {
            compressed.freeMemory();
        }
    }
}
