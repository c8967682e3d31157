package io.etcdaws.backup.snapshot;

import io.etcdaws.backup.rules.ChangeFile;
import io.etcdaws.backup.rules.FileVersion;
import io.etcdaws.backup.rules.restore.SnapshotLoss;
import io.etcdaws.backup.store.S3Versions;
import io.etcdaws.model.etcd.SnapshotId;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Finds files of a group's backup that somebody has deleted or overwritten, and that the bucket still has as versions. */
public record LostFiles(StoredGroup group, S3Versions versions) {

    /** They are held in memory, which a restore needs more. The usual settings leave 1,500 in two weeks. */
    private static final int MOST_VERSIONS = 20_000;

    private List<FileVersion> snapshotFiles() throws IOException {
        List<FileVersion> files = new ArrayList<>();
        for (String cluster : versions.directories(group.directory())) {
            if (SnapshotId.clusterOf(cluster).isPresent()) {
                versions.visit(
                        group.directory() + cluster + "/", "", it -> files.add(it) && files.size() < MOST_VERSIONS);
            }
            if (files.size() >= MOST_VERSIONS) {
                throw new IOException(group + " has too many versions to search them");
            }
        }
        return files;
    }

    /** Whether the newest snapshot, or a change after it, is lost. */
    public boolean includeTheLatest() throws IOException {
        Optional<FileVersion> newest =
                endingIn(Snapshots.DESCRIPTION, snapshotFiles()).max(Comparator.comparing(FileVersion::written));
        return newest.flatMap(FileVersion::ended).isPresent()
                || !lossesAfter(newest.flatMap(this::idOf).flatMap(group.snapshots()::readable))
                        .isEmpty();
    }

    /** When that began; empty if files were only pruned. */
    public Optional<Instant> since() throws IOException {
        List<FileVersion> files = snapshotFiles();
        List<FileVersion> descriptions = endingIn(Snapshots.DESCRIPTION, files).toList();
        Optional<Instant> ofSnapshots = SnapshotLoss.began(
                Stream.concat(descriptions.stream(), endingIn(Snapshots.DATA, files))
                        .toList(),
                descriptions.stream().map(FileVersion::written).toList());
        Instant before = ofSnapshots.orElse(Instant.MAX);
        Optional<Snapshot> newest = descriptions.stream()
                .filter(it -> it.existedAt(before))
                .max(Comparator.comparing(FileVersion::written))
                .flatMap(this::idOf)
                .flatMap(Snapshots.of(versions.asOf(before), group.name())::readable);
        return Stream.concat(ofSnapshots.stream(), lossesAfter(newest).stream()).min(Comparator.naturalOrder());
    }

    private Set<Instant> lossesAfter(Optional<Snapshot> newest) throws IOException {
        Set<Instant> losses = new HashSet<>();
        if (newest.isPresent()) {
            // The changes after the newest snapshot are never pruned.
            versions.visit(
                    ChangeFiles.directoryOf(group.directory())
                            + newest.get().id().cluster() + "/",
                    ChangeFile.after(newest.get().revision()),
                    it -> {
                        it.ended().ifPresent(losses::add);
                        return true;
                    });
        }
        return losses;
    }

    private Stream<FileVersion> endingIn(String ending, List<FileVersion> files) {
        return files.stream().filter(it -> it.name().endsWith(ending) && idOf(it).isPresent());
    }

    private Optional<SnapshotId> idOf(FileVersion file) {
        return SnapshotId.parse(
                file.name().substring(group.directory().length()).split("\\.", 2)[0]);
    }
}
