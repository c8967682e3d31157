package io.etcdaws.backup.restore;

import io.etcdaws.backup.Backup;
import io.etcdaws.backup.changes.FetchedChanges;
import io.etcdaws.backup.ports.RestorePorts;
import io.etcdaws.backup.rules.ChangeFile;
import io.etcdaws.backup.rules.DataVersion;
import io.etcdaws.backup.rules.restore.ArrivedFiles;
import io.etcdaws.backup.rules.restore.Candidate;
import io.etcdaws.backup.rules.restore.KnownData;
import io.etcdaws.backup.rules.restore.Moment;
import io.etcdaws.backup.rules.restore.ReplayBases;
import io.etcdaws.backup.snapshot.Snapshot;
import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.platform.files.FileErrors;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/** Adds the changes that a group has recorded to its snapshots, up to the moment that the operator asks for. */
record ReplaySources(RestorePorts.Operator operator, Workspace workspace, Backup backup, Moment until) {
    /** The changes after a snapshot, and where they are from. */
    record After(Candidate snapshot, FetchedChanges fetched, ReplaySources from) {
        Candidate reached() {
            return upTo(fetched.revision());
        }

        /** The snapshot with these changes up to a revision. */
        Candidate upTo(long revision) {
            return revision > fetched.after()
                    ? snapshot.withChanges(revision, fetched.at().filter(at -> revision == fetched.revision()))
                    : snapshot;
        }

        List<ChangeFile> suspect() throws IOException {
            return from.backup().changesOf(fetched.cluster()).suspectBetween(fetched.after(), fetched.revision());
        }

        /** The same revision, reached from the snapshot before; empty if the changes do not lead there. */
        Optional<Source> fromEarlierSnapshot() throws IOException {
            Optional<Candidate> earlier = from.bases().before(snapshot);
            Optional<Source> source = earlier.isEmpty() ? Optional.empty() : from.addTo(earlier.get());
            return source.filter(it -> it.candidate().version().revision() >= fetched.revision());
        }
    }

    ReplaySources upTo(Moment other) {
        return new ReplaySources(operator, workspace, backup, other);
    }

    /** See {@link Backup#recoverNewest}; empty if there is no such snapshot, or if it is suspect or cannot be read either. */
    Optional<Candidate> recoverNewest() {
        try {
            return backup.recoverNewest(workspace.file("undescribed"), workspace.room())
                    .filter(it -> !it.isSuspect())
                    .map(it -> Source.stored(it, backup.files()).candidate());
        } catch (IOException e) {
            return Optional.empty(); // It still counts as unreadable.
        }
    }

    ReplayBases bases() throws IOException {
        return new ReplayBases(snapshots(backup::hasDataOf));
    }

    /** The snapshots that have only a description. */
    List<Candidate> withoutData() throws IOException {
        return snapshots(it -> !backup.hasDataOf(it));
    }

    private List<Candidate> snapshots(Predicate<Snapshot> selected) throws IOException {
        return backup.catalog().readable().stream()
                .filter(selected)
                .map(it -> Source.stored(it, backup.files()).candidate())
                .toList();
    }

    /** What the files show, for a reader that knows nothing else of their group. */
    ArrivedFiles arrived() throws IOException {
        List<Candidate> whole = snapshots(backup::hasDataOf);
        List<DataVersion> firstChanges = new ArrayList<>();
        List<String> gaps = new ArrayList<>();
        try {
            for (ClusterId cluster : backup.files().recordedClusters()) {
                if (whole.stream()
                        .noneMatch(it -> it.kind() == Candidate.Kind.SNAPSHOT
                                && it.version().isOf(cluster)
                                && until.includes(it.version().revision()))) {
                    backup.changesOf(cluster)
                            .first()
                            .ifPresent(file ->
                                    firstChanges.add(new DataVersion(Optional.of(cluster), file.first(), file.at())));
                }
            }
        } catch (IOException e) {
            gaps.add("cannot tell whether a later cluster has recorded changes (" + FileErrors.describe(e) + ")");
        }
        return new ArrivedFiles(
                new KnownData(whole, backup.unreadable(), backup.unlisted(), gaps, firstChanges), withoutData(), until);
    }

    /** A stored snapshot without changes. */
    Source sourceOf(Candidate snapshot) throws IOException {
        return Source.allIn(backup).stream()
                .filter(it -> it.candidate().equals(snapshot))
                .findFirst()
                .orElseThrow();
    }

    /** Fetches and checks the changes after a snapshot; empty if none were recorded. */
    Optional<Source> addTo(Candidate snapshot) throws IOException {
        ClusterId cluster = snapshot.version().cluster().orElseThrow();
        Path directory = Files.createDirectories(workspace.file("changes"));
        FetchedChanges fetched = operator.progress("Reading the recorded changes")
                .during(() -> backup.fetchChanges(
                        cluster, snapshot.version().revision(), until, bases().horizon(snapshot, until), directory));
        if (!fetched.wereRecorded()
                && fetched.stop().isEmpty()
                && (until.revision().isEmpty() || !until.exact())) {
            return Optional.empty();
        }
        Source base = sourceOf(snapshot);
        return Optional.of(new Source(
                snapshot.withChanges(fetched.revision(), fetched.at()),
                base.size(),
                base.description(),
                base.opener(),
                Optional.of(new After(snapshot, fetched, this))));
    }
}
