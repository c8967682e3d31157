package io.etcdaws.backup.snapshot;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.etcdaws.backup.rules.BackupHistories;
import io.etcdaws.backup.rules.BackupOwnershipRules;
import io.etcdaws.backup.rules.DataStateVersion;
import io.etcdaws.backup.rules.SnapshotPosition;
import io.etcdaws.backup.rules.SnapshotProvenance;
import io.etcdaws.backup.store.OrderedParallelFetch;
import io.etcdaws.backup.store.SnapshotStore;
import io.etcdaws.model.Observation;
import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.model.etcd.SnapshotId;
import io.etcdaws.platform.aws.AwsCallException;
import io.etcdaws.platform.cli.Progress;
import io.etcdaws.platform.files.FileErrors;
import io.etcdaws.platform.files.FileTooLargeException;
import io.etcdaws.platform.files.SizeLimitedReader;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.NoSuchFileException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Reads the snapshots of one auto scaling group. Below its location, the store holds two files for each snapshot:
 *
 * <pre>
 * GROUP/CLUSTER/TIME.db.gz   what etcd streamed, compressed: its database, followed by the database's SHA-256
 * GROUP/CLUSTER/TIME.json    the description, {@link Snapshot}. It is written last: without it, the snapshot does not count
 * </pre>
 *
 * <p>{@link SnapshotWriter} writes these files, and {@link SnapshotDeleter} deletes them. {@link DrillNotes} and {@link SuspectSnapshotMarkers} lie beside them.
 */
public final class SnapshotRepository {
    public static final String READING_CATALOG = "Reading the descriptions of the snapshots";

    static final String DATA = ".db.gz";
    static final String DESCRIPTION = ".json";

    /** Earlier versions take this file for the newest snapshot in an unknown format, so they do not restore an abandoned history as the latest. */
    private static final String ABANDONED = ".abandoned";

    static final int LARGEST_DESCRIPTION_BYTES = 256 * SizeLimitedReader.KIB;

    static final Comparator<SnapshotId> NEWEST_FIRST =
            Comparator.comparing(SnapshotId::at).reversed().thenComparing(SnapshotId::toString);

    private final GroupBackupLocation group;
    private final SnapshotStore store;
    private final String prefix;
    private final SuspectSnapshotMarkers marks;

    /** Caches the versions of all snapshots. They are only read for a listing of the past, which does not change. */
    private @Nullable List<DataStateVersion> versions;

    private SnapshotRepository(GroupBackupLocation group) {
        this.group = group;
        this.store = group.store();
        this.prefix = group.directory();
        this.marks = new SuspectSnapshotMarkers(store, prefix);
    }

    /** Opens the snapshots of all clusters in the group's directory. */
    public static SnapshotRepository of(SnapshotStore store, String group) {
        return of(new GroupBackupLocation(store, group));
    }

    /** Opens the snapshots of this node's cluster and its predecessors, but not those of another cluster that shares the group. */
    public static SnapshotRepository of(SnapshotStore store, Observation seen) {
        return of(new GroupBackupLocation(store, seen.group().name()).ownedBy(BackupOwnershipRules.of(seen)));
    }

    static SnapshotRepository of(GroupBackupLocation group) {
        return new SnapshotRepository(group);
    }

    public GroupBackupLocation group() {
        return group;
    }

    public BackupHistories histories() throws IOException {
        return historiesIn(store.list(prefix));
    }

    /** Returns the histories of one cluster. Unlike {@link #histories}, it works although the directory of another cluster cannot be read. */
    public BackupHistories historiesOf(ClusterId cluster) throws IOException {
        List<String> names = new ArrayList<>();
        for (ClusterId history = cluster; ; history = BackupHistories.successorOf(history)) {
            names.addAll(store.list(prefix + history + "/"));
            BackupHistories found = historiesIn(names);
            if (!found.isAbandoned(history)) {
                return found;
            }
        }
    }

    private BackupHistories historiesIn(List<String> names) {
        return BackupHistories.of(ids(names, ABANDONED::equals));
    }

    void abandon(ClusterId history, String why) throws IOException {
        store.writeText(
                prefix + new SnapshotId(history, now()) + ABANDONED,
                "This history was abandoned, because " + why + ". The backup goes on in "
                        + BackupHistories.successorOf(history) + "\n");
    }

    public ChangeFileDirectory changesOf(ClusterId cluster) {
        return new ChangeFileDirectory(store, prefix, cluster, revision -> firstRevisionFrom(cluster, revision));
    }

    /** Returns the lowest revision of a snapshot from this revision on, or empty if there is none or a snapshot cannot be read. */
    private synchronized OptionalLong firstRevisionFrom(ClusterId cluster, long revision) throws IOException {
        if (versions == null) {
            SnapshotCatalog all = catalog();
            versions = all.problem().isPresent()
                    ? List.of()
                    : all.readable().stream().map(Snapshot::version).toList();
        }
        return versions.stream()
                .filter(it -> it.isOf(cluster) && it.revision() >= revision)
                .mapToLong(DataStateVersion::revision)
                .min();
    }

    public List<ClusterId> recordedClusters() throws IOException {
        return store.directories(ChangeFileDirectory.directoryOf(prefix)).stream()
                .flatMap(name -> SnapshotId.clusterOf(name).stream())
                .filter(group::has)
                .toList();
    }

    /** Returns the cluster with the newest file of a snapshot, usable or not, or else any cluster that has recorded changes. */
    public Optional<ClusterId> latestCluster() throws IOException {
        List<String> names = store.list(prefix);
        Optional<ClusterId> saved =
                ids(names, _ -> true).map(SnapshotId::cluster).findFirst().map(historiesIn(names)::clusterOf);
        return saved.isPresent() ? saved : recordedClusters().stream().findFirst();
    }

    public String placeOfChanges() {
        return urlOf(ChangeFileDirectory.directoryOf(prefix));
    }

    private String urlOf(String name) {
        return store.toString().replaceFirst("/$", "") + "/" + name;
    }

    /** Returns the names of all snapshots, readable or not, the newest first. */
    public List<SnapshotId> list() throws IOException {
        return listAll().ids();
    }

    public Listing listAll() throws IOException {
        List<String> names = store.list(prefix);
        return new Listing(ids(names, SnapshotRepository::isSnapshot).toList(), historiesIn(names));
    }

    private static boolean isSnapshot(String ending) {
        return ending.equals(DESCRIPTION) || isUnknown(ending);
    }

    public SnapshotCatalog catalog() throws IOException {
        return catalog(new Progress(READING_CATALOG));
    }

    public SnapshotCatalog catalog(Progress progress) throws IOException {
        Map<ClusterId, IOException> unlisted = new LinkedHashMap<>();
        List<String> names = store.list(
                prefix,
                (name, failure) -> SnapshotId.clusterOf(name.substring(prefix.length()))
                        .filter(group::has)
                        .ifPresent(cluster -> unlisted.putIfAbsent(cluster, failure)));
        List<Snapshot> readable = new ArrayList<>();
        List<SnapshotCatalog.Unreadable> unreadable = new ArrayList<>();
        Set<SnapshotId> marked = marks.in(names);
        List<SnapshotId> ids = ids(names, SnapshotRepository::isSnapshot).toList();
        progress.counting("snapshots", OptionalLong.of(ids.size()));
        Set<SnapshotId> failed = ids(names, DrillNotes.FAILED::equals).collect(Collectors.toSet());
        OrderedParallelFetch.forEach(
                store.fetchBudget(), ids, id -> describe(id, marked.contains(id), failed.contains(id)), (id, found) -> {
                    found.snapshot()
                            .map(it -> readable.isEmpty() ? it : it.sharingWith(readable.getLast()))
                            .ifPresent(readable::add);
                    found.failure().ifPresent(it -> unreadable.add(new SnapshotCatalog.Unreadable(id, it)));
                    progress.advance(1);
                });
        group.filter().ifPresent(it -> it.correctBy(readable));
        readable.removeIf(it -> !group.has(it.id().cluster()));
        unreadable.removeIf(it -> !group.has(it.id().cluster()));
        return new SnapshotCatalog(readable, unreadable, unlisted, historiesIn(names));
    }

    private record Description(Optional<Snapshot> snapshot, Optional<IOException> failure) {}

    private Description describe(SnapshotId id, boolean isMarked, boolean hasFailedDrill) {
        try {
            Optional<Snapshot> found = find(id).map(it -> isMarked ? it.asSuspect() : it);
            return new Description(
                    found.isPresent() && hasFailedDrill ? Optional.of(withFailedDrill(found.get())) : found,
                    Optional.empty());
        } catch (IOException e) {
            return new Description(Optional.empty(), Optional.of(e));
        }
    }

    public Snapshot withFailedDrill(Snapshot snapshot) throws IOException {
        return drillNotes()
                .failureOf(snapshot.id())
                .map(it -> snapshot.with(snapshot.provenance().after(it)))
                .orElse(snapshot);
    }

    public void visitReadable(List<SnapshotId> ids, Consumer<Snapshot> visitor) throws IOException {
        OrderedParallelFetch.forEach(store.fetchBudget(), ids, this::readable, (_, found) -> found.ifPresent(visitor));
    }

    /** Returns a cluster's newest description that is not damaged. Fails if the store does not answer. */
    Optional<Snapshot> newestDescription(ClusterId cluster) throws IOException {
        for (SnapshotId id :
                ids(store.list(prefix + cluster + "/"), DESCRIPTION::equals).toList()) {
            Description found = describe(id, false, false);
            if (found.failure().filter(AwsCallException::mayPass).isPresent()) {
                throw found.failure().get();
            }
            if (found.snapshot().isPresent()) {
                return found.snapshot();
            }
        }
        return Optional.empty();
    }

    /** Returns the sorted tag keys that the newest snapshots of these clusters name. Fails if the store does not answer. */
    Set<String> clusterTagsOf(List<ClusterId> clusters) throws IOException {
        Set<String> keys = new TreeSet<>();
        for (ClusterId cluster : clusters) {
            try {
                clusterTagOf(cluster).ifPresent(keys::add);
            } catch (IOException e) {
                // A lasting fault is ignored here, because the catalog has the same fault and reports it.
                if (AwsCallException.mayPass(e)) {
                    throw e;
                }
            }
        }
        return keys;
    }

    Optional<String> clusterTagOf(ClusterId cluster) throws IOException {
        return newestDescription(cluster).flatMap(it -> it.provenance().clusterTag());
    }

    /**
     * Returns the snapshots that have a file with data, with or without a description. The {@link #catalog} names the
     * clusters that are left out.
     */
    public Set<SnapshotId> dataFiles() throws IOException {
        return ids(store.list(prefix, (_, _) -> {}), DATA::equals).collect(Collectors.toSet());
    }

    /** Returns whether the store hands out the data file of a snapshot. */
    public boolean hasData(SnapshotId id) {
        try {
            store.tryToRead(prefix + id + DATA);
            return true;
        } catch (IOException _) {
            return false;
        }
    }

    public String urlOfData(SnapshotId id) {
        return store + "/" + prefix + id + DATA;
    }

    @Override
    public String toString() {
        return urlOf(prefix);
    }

    /**
     * Returns a cluster's newest readable snapshot that is not suspect. It skips snapshots from the future, because a node whose clock was ahead would hide
     * all others. Fails if the store hands out none of the snapshots that it lists.
     */
    public Optional<SnapshotId> newest(ClusterId cluster, Instant now) throws IOException {
        return newest(unmarked().filter(id -> id.cluster().equals(cluster)), now)
                .orOlder()
                .map(SnapshotPosition::id);
    }

    /** Returns the newest readable snapshot of any cluster that is not suspect. */
    public Optional<SnapshotId> newest(Instant now) throws IOException {
        return newest(unmarked(), now).orOlder().map(SnapshotPosition::id);
    }

    /** Searches these snapshots, which are sorted with the newest first. */
    public NewestSnapshot newest(Stream<SnapshotId> ids, Instant now) {
        Optional<SnapshotCatalog.Unreadable> withheld = Optional.empty();
        for (SnapshotId id : ids.filter(it -> !it.at().isAfter(now)).toList()) {
            Description found = describe(id, false, false);
            if (found.snapshot().filter(it -> !it.isSuspect()).isPresent()) {
                return new NewestSnapshot(found.snapshot().map(Snapshot::point), withheld);
            }
            withheld = withheld.or(() -> found.failure()
                    .filter(it -> !(it instanceof UnknownFormat))
                    .map(it -> new SnapshotCatalog.Unreadable(id, it)));
        }
        return new NewestSnapshot(Optional.empty(), withheld);
    }

    /** Returns the snapshots with both files that neither a mark nor a drill makes suspect, the newest first. */
    public Stream<SnapshotId> unmarked() throws IOException {
        return listUnmarked().ids().stream();
    }

    /** Holds some snapshots, the newest first, and the histories. One request shows both. */
    public record Listing(List<SnapshotId> ids, BackupHistories histories) {
        public List<SnapshotId> of(ClusterId history) {
            return ids.stream().filter(id -> id.cluster().equals(history)).toList();
        }

        public List<SnapshotId> presentOf(ClusterId cluster) {
            return of(histories.presentOf(cluster));
        }
    }

    public Listing listUnmarked() throws IOException {
        List<String> names = store.list(prefix);
        Set<SnapshotId> marked = new HashSet<>(marks.in(names));
        ids(names, DrillNotes.FAILED::equals).filter(drillNotes()::mayBeRefuted).forEach(marked::add);
        Set<SnapshotId> withData = ids(names, DATA::equals).collect(Collectors.toSet());
        return new Listing(
                ids(names, DESCRIPTION::equals)
                        .filter(id -> withData.contains(id) && !marked.contains(id))
                        .toList(),
                historiesIn(names));
    }

    /** Returns the snapshot of this name, unless it cannot be read or is suspect. */
    Optional<Snapshot> trusted(SnapshotId id) throws IOException {
        return marks.has(id) || drillNotes().mayBeRefuted(id)
                ? Optional.empty()
                : readable(id).filter(it -> !it.isSuspect());
    }

    public Optional<Snapshot> readable(SnapshotId id) {
        try {
            return find(id);
        } catch (IOException _) {
            return Optional.empty(); // The pruning reports unreadable descriptions.
        }
    }

    Stream<SnapshotId> ids(Predicate<String> ending) throws IOException {
        return ids(store.list(prefix), ending);
    }

    Stream<SnapshotId> ids(List<String> names, Predicate<String> ending) {
        return names.stream()
                .filter(name -> name.startsWith(prefix))
                .map(name -> name.substring(prefix.length()).split("\\.", 2))
                .filter(parts -> parts.length == 2 && ending.test("." + parts[1]))
                .flatMap(parts -> SnapshotId.parse(parts[0]).stream())
                .filter(id -> group.has(id.cluster()))
                .distinct()
                .sorted(NEWEST_FIRST);
    }

    /** Returns whether a file with this ending may come from a later version. */
    static boolean isUnknown(String ending) {
        return !List.of(DATA, DESCRIPTION, DrillNotes.DRILLED, DrillNotes.FAILED, ABANDONED)
                        .contains(ending)
                && !SnapshotNameFiles.isName(ending);
    }

    /** Returns the description of a snapshot, or empty if there is no such snapshot. Fails if the description cannot be read. */
    public Optional<Snapshot> find(SnapshotId id) throws IOException {
        String name = prefix + id;
        try (InputStream file = store.open(name + DESCRIPTION)) {
            return Optional.of(Snapshot.parse(
                    id, new String(SizeLimitedReader.readBytes(file, name, LARGEST_DESCRIPTION_BYTES), UTF_8)));
        } catch (NoSuchFileException _) {
            for (String other : store.list(name + ".")) {
                if (isUnknown(other.substring(name.length()))) {
                    throw unknownFormat(other, "its ending is unknown");
                }
            }
            return Optional.empty();
        } catch (FileTooLargeException _) {
            throw unknownFormat(
                    name + DESCRIPTION,
                    "it is larger than the limit of " + SizeLimitedReader.describe(LARGEST_DESCRIPTION_BYTES));
        } catch (IllegalArgumentException e) {
            throw unknownFormat(name + DESCRIPTION, String.valueOf(e.getMessage()));
        } catch (IOException e) {
            String why = FileErrors.reason(e);
            throw new IOException("cannot read " + store + "/" + name + DESCRIPTION + ": " + why, e.getCause());
        }
    }

    /** The store has handed out a file that is damaged, or from a later version. */
    private static final class UnknownFormat extends IOException {
        UnknownFormat(String message) {
            super(message);
        }
    }

    private IOException unknownFormat(String name, String why) {
        return new UnknownFormat(
                "cannot read " + store + "/" + name + ": " + why + ". If a later version of etcd-aws wrote"
                        + " this snapshot, use that version. If it is damaged, move its files away");
    }

    /**
     * Opens the data of a snapshot as etcd streamed it, which is what {@code etcdutl snapshot restore} takes. Opening or reading
     * it throws {@code DamagedSnapshotException} if it is missing, damaged, or does not match its description.
     */
    public InputStream open(Snapshot snapshot) throws IOException {
        return StoredSnapshotStream.open(store, prefix + snapshot.id() + DATA, snapshot);
    }

    /** Returns the store's time, see {@link SnapshotStore#tryToWrite}. */
    public Instant now() throws IOException {
        return store.tryToWrite();
    }

    public SnapshotWriter writer() {
        return new SnapshotWriter(this, SnapshotStreamSpooler.Limits.USUAL, false, _ -> SnapshotProvenance.UNKNOWN);
    }

    SuspectSnapshotMarkers marks() {
        return marks;
    }

    public SnapshotNameFiles names() {
        return new SnapshotNameFiles(this);
    }

    public DrillNotes drillNotes() {
        return new DrillNotes(this, store, prefix);
    }
}
