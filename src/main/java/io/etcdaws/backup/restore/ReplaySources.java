package io.etcdaws.backup.restore;

import io.etcdaws.backup.changes.FetchedChanges;
import io.etcdaws.backup.rules.ChangeFile;
import io.etcdaws.backup.rules.DataVersion;
import io.etcdaws.backup.rules.restore.Candidate;
import io.etcdaws.backup.rules.restore.Moment;
import io.etcdaws.backup.rules.restore.ReplayBases;
import io.etcdaws.backup.snapshot.ChangeFiles;
import io.etcdaws.backup.snapshot.Snapshots;
import io.etcdaws.model.etcd.ClusterId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/** Adds the changes that a group has recorded to its snapshots, up to the moment that the operator asks for. */
record ReplaySources(Site site, Workspace workspace, Snapshots snapshots, List<Source> stored, Moment until) {
    /** The changes after a snapshot, and where they are from. */
    record After(Candidate snapshot, FetchedChanges fetched, ReplaySources from) {
        List<ChangeFile> suspect() throws IOException {
            return from.snapshots().changesOf(fetched.cluster()).suspectBetween(fetched.after(), fetched.revision());
        }

        /** The same revision, reached from the snapshot before; empty if the changes do not lead there. */
        Optional<Source> fromEarlierSnapshot() throws IOException {
            Optional<Candidate> earlier = from.bases().before(snapshot);
            Optional<Source> source = earlier.isEmpty() ? Optional.empty() : from.addTo(earlier.get());
            return source.filter(it -> it.candidate().version().revision() >= fetched.revision());
        }
    }

    private ReplayBases bases() {
        return new ReplayBases(stored.stream().map(Source::candidate).toList());
    }

    /** The last file with changes that some data lacks. The search begins at the latest snapshot, so it lists few files. */
    Optional<ChangeFile> lastAfter(Candidate data) throws IOException {
        Optional<ClusterId> cluster = data.version().cluster();
        if (cluster.isEmpty()) {
            return Optional.empty();
        }
        TreeSet<Long> starts = new TreeSet<>(Set.of(data.version().revision()));
        stored.stream()
                .map(it -> it.candidate().version())
                .filter(it -> it.cluster().equals(cluster))
                .max(Comparator.comparingLong(DataVersion::revision))
                .ifPresent(latest -> starts.add(
                        Math.max(latest.revision() - 1, data.version().revision())));
        for (long start : starts.descendingSet()) {
            Optional<ChangeFile> last = snapshots.changesOf(cluster.get()).lastAfter(start, any -> true);
            if (last.isPresent()) {
                return last;
            }
        }
        return Optional.empty();
    }

    /** Fetches and checks the changes after a snapshot; empty if none were recorded. */
    Optional<Source> addTo(Candidate snapshot) throws IOException {
        ChangeFiles files = snapshots.changesOf(snapshot.version().cluster().orElseThrow());
        Path directory = Files.createDirectories(workspace.file("changes"));
        FetchedChanges fetched = site.progress("Reading the recorded changes")
                .during(() -> FetchedChanges.from(
                        files, snapshot.version().revision(), until, bases().horizon(snapshot, until), directory));
        if (!fetched.wereRecorded()
                && fetched.stop().isEmpty()
                && until.revision().isEmpty()) {
            return Optional.empty();
        }
        Source base = stored.stream()
                .filter(it -> it.candidate().equals(snapshot))
                .findFirst()
                .orElseThrow();
        return Optional.of(new Source(
                snapshot.withChanges(fetched.revision(), fetched.at()),
                base.size(),
                base.etcdVersion(),
                base.opener(),
                Optional.of(new After(snapshot, fetched, this))));
    }
}
