package io.etcdaws.backup;

import io.etcdaws.backup.changes.ChangeFileListener;
import io.etcdaws.backup.changes.FetchedChanges;
import io.etcdaws.backup.changes.RecordedHashFinder;
import io.etcdaws.backup.changes.RecordedKeyHash;
import io.etcdaws.backup.changes.RevisionAtTimeFinder;
import io.etcdaws.backup.restore.rules.PointInTime;
import io.etcdaws.backup.restore.rules.SnapshotAtTimeRules;
import io.etcdaws.backup.rules.BackupHistories;
import io.etcdaws.backup.rules.ChangeFileName;
import io.etcdaws.backup.rules.DataStateVersion;
import io.etcdaws.backup.rules.RefutedSnapshotRules;
import io.etcdaws.backup.snapshot.ChangeFileDirectory;
import io.etcdaws.backup.snapshot.Snapshot;
import io.etcdaws.backup.snapshot.SnapshotCatalog;
import io.etcdaws.backup.snapshot.SnapshotDescriptionRebuilder;
import io.etcdaws.backup.snapshot.SnapshotRepository;
import io.etcdaws.model.advice.Fix;
import io.etcdaws.model.advice.ProblemText;
import io.etcdaws.model.advice.ProblemText.Unchanged;
import io.etcdaws.model.advice.ShellCommand;
import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.model.etcd.SnapshotId;
import io.etcdaws.platform.CommandFailedException;
import io.etcdaws.platform.ExitCode;
import io.etcdaws.platform.cli.Progress;
import io.etcdaws.platform.etcd.client.ChangeSource.Confirmed;
import io.etcdaws.platform.files.ScratchCopy;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Reads the backup of one group: what it has, what it lacks, and how a moment is reached. It reads the catalog once, so all steps of a
 * command see the same snapshots. It blocks, and is for one thread at a time.
 */
public final class BackupReader {
    private final SnapshotRepository snapshots;
    private final Function<String, Progress> progress;
    private Set<SnapshotId> dataFiles = Set.of();
    private @Nullable SnapshotCatalog catalog;

    public BackupReader(SnapshotRepository snapshots) {
        this(snapshots, Progress::new);
    }

    /** For a command, which shows how far it has read. */
    public BackupReader(SnapshotRepository snapshots, Function<String, Progress> progress) {
        this.snapshots = snapshots;
        this.progress = progress;
    }

    // What it has.

    /** The files themselves, for a caller that knows which one it needs. */
    public SnapshotRepository files() {
        return snapshots;
    }

    public SnapshotCatalog catalog() throws IOException {
        if (catalog == null) {
            Progress step = progress.apply(SnapshotRepository.READING_CATALOG);
            catalog = step.during(() -> readCatalog(step));
        }
        return catalog;
    }

    /** A description is written after its data. In this order, a snapshot that is just being saved seldom looks incomplete. */
    private SnapshotCatalog readCatalog(Progress step) throws IOException {
        dataFiles = snapshots.dataFiles();
        SnapshotCatalog read = snapshots.catalog(step);
        if (!read.readable().stream().allMatch(it -> dataFiles.contains(it.id()))) {
            dataFiles = snapshots.dataFiles();
        }
        return withMisplacedAsSuspects(withSuspectsOfDrills(read));
    }

    private static SnapshotCatalog withMisplacedAsSuspects(SnapshotCatalog read) {
        return new SnapshotCatalog(
                read.readable().stream()
                        .map(it -> read.histories().isMisplaced(it.version()) && !it.isSuspect()
                                ? it.with(it.provenance().misplaced())
                                : it)
                        .toList(),
                read.unreadable(),
                read.unlisted(),
                read.histories());
    }

    public BackupHistories histories() throws IOException {
        return catalog().histories();
    }

    /** Only a reader distrusts these snapshots. For pruning they count, because their member may go on saving them for long. */
    private SnapshotCatalog withSuspectsOfDrills(SnapshotCatalog read) throws IOException {
        if (read.readable().stream().noneMatch(it -> it.provenance().isRefuted())) {
            return read;
        }
        Optional<SnapshotId> passed =
                read.unlisted().isEmpty() ? snapshots.drillNotes().lastDrilled() : Optional.empty();
        Map<SnapshotId, SnapshotId> suspects = RefutedSnapshotRules.suspectsAmong(read.readable().stream()
                .map(it -> new RefutedSnapshotRules.Saved(
                        it.point(), it.provenance(), it.members().size() > 1, passed.equals(Optional.of(it.id()))))
                .toList());
        return new SnapshotCatalog(
                read.readable().stream()
                        .map(it -> Optional.ofNullable(suspects.get(it.id()))
                                .map(refuted -> it.with(it.provenance().suspectLike(refuted)))
                                .orElse(it))
                        .toList(),
                read.unreadable(),
                read.unlisted(),
                read.histories());
    }

    /** Whether the data file of a snapshot in the catalog is there. In a copy, it can arrive hours after the description. */
    public boolean hasDataOf(Snapshot snapshot) {
        return dataFiles.contains(snapshot.id());
    }

    /** The snapshots of a cluster that can be read and are not suspect, the newest first. */
    public List<Snapshot> trusted(ClusterId cluster) throws IOException {
        return catalog().readable().stream()
                .filter(it -> it.id().cluster().equals(cluster) && !it.isSuspect())
                .toList();
    }

    /** One snapshot with its mark, if it has one. A store may hand it out although it cannot list the others. */
    public Optional<Snapshot> find(SnapshotId id) throws IOException {
        try {
            Optional<Snapshot> listed = catalog().readable().stream()
                    .filter(it -> it.id().equals(id))
                    .findFirst();
            if (listed.isPresent()) {
                return listed;
            }
        } catch (IOException _) {
            // The snapshot itself tells whether the store answers.
        }
        Optional<Snapshot> found = snapshots.find(id);
        return found.isEmpty() ? found : Optional.of(snapshots.withFailedDrill(found.get()));
    }

    public ChangeFileDirectory changesOf(ClusterId cluster) {
        return snapshots.changesOf(cluster);
    }

    /** Finds the last file with changes that some data lacks. The search begins at the latest snapshot, so it lists few files. */
    public Optional<ChangeFileName> lastChangesAfter(DataStateVersion data) throws IOException {
        if (data.cluster().isEmpty()) {
            return Optional.empty();
        }
        ChangeFileDirectory changes = changesOf(data.cluster().get());
        long start = catalog().readable().stream()
                .filter(it -> it.version().cluster().equals(data.cluster()))
                .mapToLong(it -> it.revision() - 1)
                .reduce(data.revision(), Math::max);
        Optional<ChangeFileName> last = changes.lastAfter(start, _ -> true);
        return last.isPresent() || start == data.revision() ? last : changes.lastAfter(data.revision(), _ -> true);
    }

    /** Finds the last recorded hash that this data must have. The search begins two snapshots before it, because the newest one may have no changes after it. */
    public Optional<RecordedKeyHash> lastHashOf(DataStateVersion data) throws IOException {
        if (data.cluster().isEmpty()) {
            return Optional.empty();
        }
        long after = trusted(data.cluster().get()).stream()
                .map(Snapshot::revision)
                .filter(revision -> revision < data.revision())
                .distinct()
                .skip(1)
                .findFirst()
                .orElse(0L);
        return RecordedHashFinder.lastBetween(changesOf(data.cluster().get()), after, data.revision());
    }

    // What it lacks.

    /** The snapshots that have data, but no description. */
    List<SnapshotId> undescribed() throws IOException {
        SnapshotCatalog all = catalog();
        Set<SnapshotId> ids = new HashSet<>(dataFiles);
        all.readable().forEach(it -> ids.remove(it.id()));
        all.unreadable().forEach(it -> ids.remove(it.id()));
        return ids.stream().sorted(Comparator.comparing(SnapshotId::toString)).toList();
    }

    Optional<String> urlOfData(SnapshotId id) {
        return Optional.of(id).filter(dataFiles::contains).map(snapshots::urlOfData);
    }

    /**
     * Makes a description from the data of {@link #newestUndescribed}. That snapshot may be suspect although it has no mark.
     *
     * @param scratch where the data is unpacked for a moment
     * @param room the most bytes that fit there
     */
    public Snapshot recover(SnapshotId id, Path scratch, long room) throws IOException {
        return SnapshotDescriptionRebuilder.recover(snapshots, id, scratch, room);
    }

    /** The newest snapshot, if it lacks its description. */
    public Optional<SnapshotId> newestUndescribed() throws IOException {
        List<Snapshot> whole = catalog().readable().stream()
                .filter(it -> !it.isSuspect() && !it.beforeRestore() && hasDataOf(it))
                .toList();
        return undescribed().stream()
                .max(Comparator.comparing(SnapshotId::at))
                .filter(id -> whole.stream().allMatch(it -> it.id().at().isBefore(id.at())));
    }

    /** A warning for each snapshot that has only one of its two files. */
    public List<String> incomplete() throws IOException {
        SnapshotCatalog all = catalog();
        return Stream.concat(
                        undescribed().stream()
                                .map(
                                        id -> "Snapshot " + id
                                                + " has no description, or is still being saved. restore and export offer its data if no other leads as far"),
                        all.readable().stream()
                                .filter(it -> !hasDataOf(it))
                                .map(it -> "Snapshot " + it.id()
                                        + " cannot be restored, because its data file is missing"))
                .toList();
    }

    /** A warning if the group has snapshots but no changes, as in a copy of its directory alone. */
    public Optional<String> absentChanges() {
        try {
            if (!snapshots.recordedClusters().isEmpty() || !snapshots.group().exists()) {
                return Optional.empty();
            }
        } catch (IOException _) {
            return Optional.empty(); // The failure is reported when the files are read.
        }
        return Optional.of(
                "This backup has no recorded changes, so only its snapshots are used. If it is a copy of LOCATION/GROUP,"
                        + " also copy LOCATION/@changes/GROUP to " + snapshots.placeOfChanges());
    }

    // How a moment is reached.

    /** Finds the revisions of times in one cluster. A quorum has confirmed the present revision since {@code now}. */
    public RevisionAtTimeFinder finder(ClusterId cluster, Instant now, Optional<Long> present) throws IOException {
        return new RevisionAtTimeFinder(
                snapshots, trusted(cluster), now, present.map(it -> new Confirmed(cluster, it)), false);
    }

    /**
     * Turns the time or the revision that an operator has typed into a proven moment of any cluster. It waits for the recording if necessary.
     * A refusal has the commands for the nearest proven moments.
     */
    public PointInTime resolve(
            PointInTime typed,
            Instant now,
            Optional<Confirmed> ofCluster,
            Consumer<String> progress,
            Function<PointInTime, ShellCommand> commandFor)
            throws IOException, CommandFailedException {
        BackupHistories histories = historiesIfReadable();
        Optional<Confirmed> serving =
                ofCluster.map(it -> new Confirmed(histories.presentOf(it.cluster()), it.revision()));
        if (typed.time().isPresent()) {
            return prove(
                    typed.time().get(),
                    new RevisionAtTimeFinder(snapshots, catalog().readable(), now, serving, true),
                    progress,
                    commandFor);
        }
        long revision = typed.revision().orElse(Long.MAX_VALUE);
        if (serving.isPresent()
                && revision <= serving.get().revision()
                && typed.cluster().stream().allMatch(serving.get().cluster()::equals)) {
            try {
                RevisionAtTimeFinder.awaitRecorded(changesOf(serving.get().cluster()), revision, progress);
            } catch (IOException _) {
                // The failure is reported when the changes are fetched.
            }
        }
        return typed;
    }

    private BackupHistories historiesIfReadable() {
        try {
            return histories();
        } catch (IOException _) {
            return BackupHistories.NONE; // The failure is reported when the snapshots are needed.
        }
    }

    private PointInTime prove(
            Instant time,
            RevisionAtTimeFinder finder,
            Consumer<String> progress,
            Function<PointInTime, ShellCommand> commandFor)
            throws IOException, CommandFailedException {

        Optional<PointInTime> ofSnapshot = time.isAfter(finder.now()) ? Optional.empty() : withoutChanges(time);
        try {
            return finder.prove(
                    time, ofSnapshot.isPresent() ? Duration.ZERO : RevisionAtTimeFinder.FOR_THE_RECORDER, progress);
        } catch (RevisionAtTimeFinder.Unproven e) {
            if (ofSnapshot.isPresent()) {
                return ofSnapshot.get();
            }
            boolean tooEarly = catalog().problem().isEmpty()
                    && catalog().readable().stream().allMatch(it -> it.takenAt().isAfter(time));
            throw new CommandFailedException(
                    tooEarly ? ExitCode.CONFIGURATION : ExitCode.REFUSED,
                    ProblemText.of(e.getMessage()
                                    + catalog()
                                            .problem()
                                            .map(it -> ". Note that etcd-aws " + it.getMessage())
                                            .orElse(""))
                            .plus(Unchanged.SENTENCE),
                    e.nearest().stream()
                            .map(it -> Fix.of(
                                    "if you mean the state " + it.side() + " that time in cluster "
                                            + it.point().cluster().orElseThrow() + ", run",
                                    commandFor.apply(it.point())))
                            .reduce(Fix.NONE, Fix::then));
        }
    }

    private Optional<PointInTime> withoutChanges(Instant time) throws IOException {
        List<SnapshotAtTimeRules.Saved> saved = catalog().readable().stream()
                .map(it -> new SnapshotAtTimeRules.Saved(
                        it.version(), it.readBy(), !it.isSuspect() && !it.beforeRestore()))
                .toList();
        Map<ClusterId, Instant> recordedSince = new HashMap<>();
        try {
            for (ClusterId cluster : snapshots.recordedClusters()) {
                changesOf(cluster).first().ifPresent(file -> recordedSince.put(cluster, file.at()));
            }
        } catch (IOException _) {
            return Optional.empty(); // Changes may exist, so the time needs a proof.
        }
        return SnapshotAtTimeRules.momentOf(time, saved, recordedSince);
    }

    /** Fetches and checks the changes that lead from a revision to a moment, see {@link FetchedChanges#from}. */
    public FetchedChanges fetchChanges(ClusterId cluster, long after, PointInTime until, long horizon, Path directory)
            throws IOException {
        Progress step = readingChanges(after, until.revision());
        return step.during(
                () -> FetchedChanges.from(changesOf(cluster), after, until, horizon, directory, step::advance));
    }

    /**
     * Passes on the changes after a revision as their files arrive, see {@link FetchedChanges#passOn}.
     *
     * @param present the cluster's revision, if it is known. It shows how many changes are left
     */
    public FetchedChanges passOnChanges(
            ClusterId cluster, long after, long last, OptionalLong present, Path directory, ChangeFileListener listener)
            throws IOException {
        Progress step = readingChanges(after, OptionalLong.of(Math.min(last, present.orElse(last))));
        return step.during(() -> FetchedChanges.passOn(
                changesOf(cluster), after, PointInTime.atRevision(last), directory, listener, step::advance));
    }

    private Progress readingChanges(long after, OptionalLong last) {
        return progress.apply("Reading the recorded changes")
                .counting(
                        "revisions",
                        last.stream()
                                .filter(it -> it < Long.MAX_VALUE)
                                .map(it -> Math.max(0, it - after))
                                .findAny());
    }

    /** Unpacks a snapshot into a new file, and checks it. */
    public Path fetch(Snapshot snapshot, Path file) throws IOException {
        try (InputStream opened = snapshots.open(snapshot);
                InputStream data =
                        progress.apply("Reading " + snapshot.id()).reading(opened, OptionalLong.of(snapshot.size()))) {
            ScratchCopy.write(data, file);
        }
        return file;
    }

    @Override
    public String toString() {
        return snapshots.toString();
    }
}
