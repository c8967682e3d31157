package io.etcdaws.backup.snapshot;

import io.etcdaws.backup.rules.ChangeFile;
import io.etcdaws.backup.rules.DataVersion;
import io.etcdaws.backup.rules.FileVersion;
import io.etcdaws.backup.rules.restore.BackupLoss;
import io.etcdaws.backup.rules.restore.SnapshotLoss;
import io.etcdaws.backup.store.S3Versions;
import io.etcdaws.model.etcd.SnapshotId;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Finds files of a group's backup that somebody has deleted or changed, and that the bucket still has as versions. */
final class LostFiles {

    /** They are held in memory, which a restore needs more. The usual settings leave 1,500 in two weeks. */
    private static final int MOST_VERSIONS = 20_000;

    private static final Instant NOW = Instant.MAX;

    private final StoredGroup group;
    private final S3Versions versions;
    private final List<FileVersion> snapshotFiles;
    private final Map<SnapshotId, List<FileVersion>> changeFiles = new HashMap<>();

    LostFiles(StoredGroup group, S3Versions versions) throws IOException {
        this.group = group;
        this.versions = versions;
        List<FileVersion> files = new ArrayList<>();
        for (String cluster : versions.directories(group.directory())) {
            if (SnapshotId.clusterOf(cluster).filter(group::has).isPresent()) {
                list(group.directory() + cluster + "/", "", files);
            }
        }
        this.snapshotFiles = versions.originals(files.stream()
                .filter(it ->
                        idOf(it).isPresent() && (isDescription(it) || it.name().endsWith(Snapshots.DATA)))
                .toList());
    }

    private void list(String directory, String after, List<FileVersion> files) throws IOException {
        versions.visit(directory, after, it -> files.add(it) && files.size() < MOST_VERSIONS);
        if (files.size() >= MOST_VERSIONS) {
            throw new IOException(group + " has too many versions to search them");
        }
    }

    /** Empty if files were only pruned, or uploaded again unchanged. */
    Optional<BackupLoss> find() throws IOException {
        Optional<Instant> ofSnapshots = SnapshotLoss.began(
                snapshotFiles, descriptions().map(FileVersion::written).toList());
        Stream<Instant> ofChanges =
                lostAfter(newestAt(ofSnapshots.orElse(NOW))).stream().flatMap(it -> it.ended().stream());
        Optional<Instant> since = Stream.concat(ofSnapshots.stream(), ofChanges).min(Comparator.naturalOrder());
        return since.isEmpty()
                ? Optional.empty()
                : Optional.of(new BackupLoss(
                        group.toString(),
                        since.get(),
                        reachAt(since.get()),
                        reachAt(NOW),
                        newest(it -> it.ended().isPresent()),
                        newest(any -> true)));
    }

    /** The newest snapshot, or the last change after it, of some of the files. */
    private Optional<DataVersion> newest(Predicate<FileVersion> counts) throws IOException {
        Optional<FileVersion> description = descriptions().findFirst();
        Optional<Snapshot> newest = read(description);
        List<FileVersion> changes = newest.isPresent() ? changesAfter(newest.get()) : List.of();
        Optional<ChangeFile> last =
                changesIn(changes.stream().filter(counts)).max(Comparator.comparingLong(ChangeFile::last));
        return last.map(it -> new DataVersion(newest.map(base -> base.id().cluster()), it.last(), it.at()))
                .or(() -> newest.map(Snapshot::version)
                        .filter(it -> description.filter(counts).isPresent()));
    }

    /** How far the intact files of a time lead. */
    private Optional<DataVersion> reachAt(Instant time) throws IOException {
        Optional<Snapshot> base = newestAt(time);
        if (base.isEmpty()) {
            return Optional.empty();
        }
        DataVersion reach = base.get().version();
        for (ChangeFile file : changesIn(changesAfter(base.get()).stream().filter(it -> it.existedAt(time)))
                .toList()) {
            if (file.continues(reach.revision())) {
                reach = new DataVersion(reach.cluster(), file.last(), file.at());
            }
        }
        return Optional.of(reach);
    }

    private Optional<Snapshot> newestAt(Instant time) throws IOException {
        Set<SnapshotId> withData = snapshotFiles.stream()
                .filter(it -> !isDescription(it) && it.existedAt(time))
                .flatMap(it -> idOf(it).stream())
                .collect(Collectors.toSet());
        return read(descriptions()
                .filter(it -> it.existedAt(time) && withData.contains(idOf(it).orElseThrow()))
                .findFirst());
    }

    /** The changes after the newest snapshot are never pruned. Their names are only kept if one of them has ended. */
    private List<FileVersion> lostAfter(Optional<Snapshot> newest) throws IOException {
        AtomicBoolean ended = new AtomicBoolean();
        if (newest.isPresent()) {
            versions.visit(
                    changesOf(newest.get()), ChangeFile.after(newest.get().revision()), it -> {
                        ended.set(it.ended().isPresent());
                        return !ended.get();
                    });
        }
        return ended.get()
                ? changesAfter(newest.orElseThrow()).stream()
                        .filter(it -> it.ended().isPresent())
                        .toList()
                : List.of();
    }

    private List<FileVersion> changesAfter(Snapshot snapshot) throws IOException {
        List<FileVersion> files = changeFiles.get(snapshot.id());
        if (files == null) {
            List<FileVersion> listed = new ArrayList<>();
            list(changesOf(snapshot), ChangeFile.after(snapshot.revision()), listed);
            files = versions.originals(listed);
            changeFiles.put(snapshot.id(), files);
        }
        return files;
    }

    private String changesOf(Snapshot snapshot) {
        return ChangeFiles.directoryOf(group.directory()) + snapshot.id().cluster() + "/";
    }

    private static Stream<ChangeFile> changesIn(Stream<FileVersion> files) {
        return files.flatMap(it ->
                ChangeFile.parse(it.name().substring(it.name().lastIndexOf('/') + 1)).stream());
    }

    private Optional<Snapshot> read(Optional<FileVersion> description) throws IOException {
        if (description.isEmpty()) {
            return Optional.empty();
        }
        try (InputStream file = versions.open(description.get())) {
            return Optional.of(Snapshot.parse(
                    idOf(description.get()).orElseThrow(),
                    new String(file.readNBytes(Snapshots.LARGEST_DESCRIPTION_BYTES), StandardCharsets.UTF_8)));
        } catch (IllegalArgumentException e) {
            return Optional.empty(); // The catalog reports it.
        }
    }

    /** The newest first. */
    private Stream<FileVersion> descriptions() {
        return snapshotFiles.stream()
                .filter(LostFiles::isDescription)
                .sorted(Comparator.comparing(FileVersion::written)
                        .thenComparing(FileVersion::name)
                        .reversed());
    }

    private static boolean isDescription(FileVersion file) {
        return file.name().endsWith(Snapshots.DESCRIPTION);
    }

    private Optional<SnapshotId> idOf(FileVersion file) {
        return SnapshotId.parse(
                file.name().substring(group.directory().length()).split("\\.", 2)[0]);
    }
}
