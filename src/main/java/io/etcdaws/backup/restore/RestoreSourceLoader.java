package io.etcdaws.backup.restore;

import io.etcdaws.backup.BackupInventoryBuilder;
import io.etcdaws.backup.BackupReader;
import io.etcdaws.backup.changes.FetchedChanges;
import io.etcdaws.backup.restore.ports.RestorePorts;
import io.etcdaws.backup.restore.rules.AuthChangeRanking;
import io.etcdaws.backup.restore.rules.DataLoss;
import io.etcdaws.backup.restore.rules.DataName;
import io.etcdaws.backup.restore.rules.InventoryEntry;
import io.etcdaws.backup.restore.rules.LaterRecording;
import io.etcdaws.backup.restore.rules.NewestStateRules;
import io.etcdaws.backup.restore.rules.PointInTime;
import io.etcdaws.backup.restore.rules.ReplayHashCheck;
import io.etcdaws.backup.restore.rules.RestoreCandidate;
import io.etcdaws.backup.restore.rules.RestoreCandidateRanking;
import io.etcdaws.backup.restore.rules.RestoreConsent;
import io.etcdaws.backup.restore.rules.RestoreIntent;
import io.etcdaws.backup.restore.rules.RestoreInventory;
import io.etcdaws.backup.restore.rules.RestoreRefusal;
import io.etcdaws.backup.restore.rules.RestoreRequest;
import io.etcdaws.backup.restore.rules.RestoreSelection;
import io.etcdaws.backup.rules.TimeProof;
import io.etcdaws.backup.rules.UsersFileName;
import io.etcdaws.backup.snapshot.Snapshot;
import io.etcdaws.model.advice.Fix;
import io.etcdaws.model.advice.Problem;
import io.etcdaws.model.etcd.SnapshotId;
import io.etcdaws.platform.CommandFailedException;
import io.etcdaws.platform.ExitCode;
import io.etcdaws.platform.datadir.DamagedSnapshotException;
import io.etcdaws.platform.files.FileErrors;
import io.etcdaws.platform.files.LocalResourceException;
import io.etcdaws.platform.os.ScratchDirectory;
import io.etcdaws.platform.os.Threads;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Fetches the data that {@link RestoreSelection} ranks first. Whatever it learns on the way, such as how far the changes lead or that a snapshot is damaged, is
 * added to the inventory, and the data is then chosen again.
 */
final class RestoreSourceLoader {
    /** Uses a database that was fetched and checked. */
    interface Use<T> {
        T of(RestoreSource source, DataDirectoryPreparer.Database database) throws IOException, CommandFailedException;
    }

    /**
     * Names the places to look for data in.
     *
     * @param otherGroup the group that owns the backup, or empty if it is this node's group
     * @param hasStoreFault whether a store has failed so far
     */
    record Places(
            Optional<BackupInventoryBuilder> backup,
            Optional<String> otherGroup,
            Optional<NodeDataFinder> nodes,
            BooleanSupplier hasStoreFault) {}

    private final RestorePorts ports;
    private final RestoreWorkspace workspace;
    private final RestoreIntent intent;
    private final Places places;
    /** Maps the name of all data to its source, except for the snapshots of the catalog. */
    private final Map<String, RestoreSource> sources = new HashMap<>();

    private final Map<String, FetchedChanges> changes = new HashMap<>();
    private RestoreInventory inventory;
    private Optional<ExitCode> storeFailure = Optional.empty();
    private Optional<ExitCode> dataFailure = Optional.empty();
    private Optional<String> failureOfChanges = Optional.empty();
    private @Nullable RestoreSelection selection;
    private @Nullable AuthChangeRanking chosen;

    /** Finds the data in the given places. {@code named} is the data that the operator has named. */
    RestoreSourceLoader(
            RestorePorts ports,
            RestoreWorkspace workspace,
            RestoreIntent intent,
            Places places,
            List<RestoreSource> named)
            throws IOException {
        this.ports = ports;
        this.workspace = workspace;
        this.intent = intent;
        this.places = places;
        this.inventory = new RestoreInventory(
                places.backup().map(it -> it.backup().toString()),
                places.nodes().map(NodeDataFinder::seen),
                List.of());
        if (places.backup().isPresent()) {
            readBackup(places.backup().get());
        }
        places.nodes().ifPresent(nodes -> {
            nodes.sources().forEach(it -> sources.put(it.candidate().name(), it));
            add(nodes.findings());
        });
        if (places.nodes().isPresent() && backup().isPresent()) {
            readVerdicts(places.nodes().get(), backup().get().backup());
        }
        named.forEach(it -> sources.put(it.candidate().name(), it));
        add(named.stream().flatMap(it -> it.beside().stream()).toList());
    }

    private RestoreSourceLoader(RestoreSourceLoader other, RestoreIntent intent, RestoreWorkspace workspace) {
        this.ports = other.ports;
        this.workspace = workspace;
        this.intent = intent;
        this.places = other.places;
        this.inventory = other.inventory.withoutFetches();
        this.storeFailure = other.storeFailure;
        sources.putAll(other.sources);
    }

    /** Returns a loader for the {@link #newestState} in the same places. */
    RestoreSourceLoader forEnd(PointInTime end, RestoreWorkspace other) {
        return new RestoreSourceLoader(
                this, RestoreIntent.of(end, RestoreConsent.unattended(RestoreRequest.LATEST)), other);
    }

    /** Returns the newest data that is not distrusted. It fetches no changes while a member serves. */
    Optional<RestoreCandidate> newestState() throws IOException {
        Optional<RestoreCandidate> serving = NewestStateRules.servingMember(RestoreSelection.of(intent, inventory));
        return serving.isPresent() ? serving : NewestStateRules.newest(choice());
    }

    /** Returns why this loader lacks recorded changes that the store may still have, as the rest of a sentence that begins with "etcd-aws". */
    Optional<String> whyChangesAreUnread() {
        return failureOfChanges.or(() -> changes.values().stream()
                .flatMap(it -> it.stop().stream())
                .filter(stop -> stop.failure().isPresent())
                .map(stop -> "cannot fetch the recorded changes (" + stop.why() + ")")
                .findFirst());
    }

    /** Returns the loss of the users that are known to be later than those of this data. */
    List<DataLoss> laterUsersThan(RestoreCandidate data) throws IOException {
        return rankByUsers(data, choice()).warnings();
    }

    private AuthChangeRanking rankByUsers(RestoreCandidate data, RestoreSelection now) {
        return AuthChangeRanking.of(
                data, now, it -> it.equals(data) ? withSavedUsers(it, usersVersion(it)) : usersVersion(it));
    }

    private Optional<SavedUsersLoader> savedUsers() {
        return backup().map(it -> new SavedUsersLoader(it.backup().files(), intent, inventory));
    }

    /** Returns the version of the users that data with this version gets from the backup, or empty if that is not known. */
    OptionalLong withSavedUsers(RestoreCandidate data, OptionalLong own) {
        try {
            List<UsersFileName> later = own.isEmpty() || savedUsers().isEmpty()
                    ? List.of()
                    : savedUsers().get().laterThan(own.getAsLong(), data);
            return later.isEmpty() ? own : OptionalLong.of(later.getFirst().version());
        } catch (IOException _) {
            return OptionalLong.empty();
        }
    }

    /** Gives fetched data the users that the backup has saved since, and returns the loss if it cannot. */
    Optional<DataLoss> applySavedUsers(DataDirectoryPreparer.Database database, RestoreWorkspace room)
            throws IOException {
        return savedUsers().isEmpty() ? Optional.empty() : savedUsers().get().applyTo(database, room);
    }

    /** Refuses the command unless it accepts these losses of the chosen data. */
    static void requireConsent(List<DataLoss> losses, RestoreCandidate data, RestoreSelection selection)
            throws RestoreRefusedException {
        Optional<RestoreRefusal> refusal = selection.refusalOf(losses, data);
        if (refusal.isPresent()) {
            throw new RestoreRefusedException(ExitCode.REFUSED, refusal.get());
        }
    }

    private void readVerdicts(NodeDataFinder nodes, BackupReader backup) throws IOException {
        try {
            add(nodes.verdictsIn(backup.files().group()));
        } catch (IOException e) {
            noteUnexamined("cannot tell which members have wrong data", e);
        }
    }

    private void readBackup(BackupInventoryBuilder backup) throws IOException {
        try {
            inventory = backup.snapshots(inventory.group());
        } catch (IOException e) {
            storeFailure = Optional.of(ExitCode.of(e));
            noteUnexamined("cannot list the snapshots", e);
            return;
        }
        backup.backup().files().group().remark().ifPresent(ports.operator()::warn);
        switch (intent) {
            case RestoreIntent.Named _ -> {}
            case RestoreIntent.Latest _ -> {
                readOtherClusters(backup);
                recoverNewest(backup.backup());
            }
            case RestoreIntent.AtMoment moment -> {
                readOtherClusters(backup);
                // Only its description says when a snapshot was taken.
                if (moment.until().time().isEmpty()) {
                    recoverNewest(backup.backup());
                }
            }
        }
    }

    private void readOtherClusters(BackupInventoryBuilder backup) throws IOException {
        add(backup.otherClusters(intent.until()));
        readReached(backup);
    }

    private void readReached(BackupInventoryBuilder backup) {
        try {
            add(backup.reached(Threads.wallClock()));
        } catch (IOException e) {
            add(List.of(
                    new InventoryEntry.Unexamined("cannot list the signs of life (" + FileErrors.describe(e) + ")")));
        }
    }

    /** Adds a failure of the store as a finding, because the nodes may have the data. If no nodes are searched, it throws the failure. */
    private void noteUnexamined(String what, IOException failure) throws IOException {
        if (places.nodes().isEmpty()) {
            throw failure;
        }
        add(List.of(new InventoryEntry.Unexamined(what + " (" + FileErrors.describe(failure) + ")")));
    }

    private void recoverNewest(BackupReader backup) {
        try {
            Optional<SnapshotId> id = backup.newestUndescribed();
            Optional<Snapshot> recovered = id.isEmpty()
                    ? Optional.empty()
                    : Optional.of(backup.recover(id.get(), workspace.file("undescribed"), workspace.room()));
            recovered.filter(it -> !it.isSuspect()).ifPresent(snapshot -> {
                RestoreCandidate data = BackupInventoryBuilder.candidateOf(snapshot, RestoreCandidate.Kind.UNDESCRIBED);
                sources.put(data.name(), RestoreSource.stored(data, snapshot, backup.files()));
                inventory = inventory.withRecovered(data);
            });
        } catch (IOException _) {
            // The inventory still has this snapshot as hidden.
        }
    }

    void add(List<? extends InventoryEntry> findings) {
        if (!findings.isEmpty()) {
            inventory = inventory.with(findings);
            selection = null;
            chosen = null;
        }
    }

    /** Returns the backup, or empty if there is none or it cannot be listed. */
    Optional<BackupInventoryBuilder> backup() {
        return storeFailure.isEmpty() ? places.backup() : Optional.empty();
    }

    RestoreSelection choice() throws IOException {
        if (selection == null) {
            RestoreCandidateRanking ranking = new RestoreCandidateRanking(intent, inventory);
            for (RestoreCandidate snapshot : ranking.toContinue()) {
                readChanges(snapshot, ranking);
            }
            selection = RestoreSelection.of(
                    intent,
                    places.hasStoreFault().getAsBoolean()
                            ? inventory.with(new InventoryEntry.StoreFault())
                            : inventory);
        }
        return selection;
    }

    /** Returns whether a node may have the requested data, too. */
    private boolean mayDoWithoutChanges() {
        return switch (intent) {
            case RestoreIntent.Latest _ -> true;
            case RestoreIntent.AtMoment _, RestoreIntent.Named _ -> false;
        };
    }

    private void readChanges(RestoreCandidate snapshot, RestoreCandidateRanking ranking) throws IOException {
        BackupInventoryBuilder backup = places.backup().orElseThrow();
        try {
            if (mayDoWithoutChanges()
                    && !ranking.needsChanges(snapshot, backup.backup().lastChangesAfter(snapshot.version()))) {
                return;
            }
            Path directory = Files.createDirectories(workspace.file("changes"));
            BackupInventoryBuilder.Continued continued =
                    backup.continued(snapshot, ranking.continuedUntil(), ranking.nextSnapshot(), directory);
            changes.put(snapshot.name(), continued.changes());
            add(List.of(continued.finding()));
        } catch (LocalResourceException e) {
            failureOfChanges = Optional.of("cannot fetch the recorded changes (" + FileErrors.describe(e) + ")");
            if (!mayDoWithoutChanges()) {
                throw e;
            }
            noteUnexamined("cannot fetch the recorded changes", e);
            // Other data may fit without them.
            ScratchDirectory.deleteTree(workspace.file("changes"));
        } catch (IOException e) {
            failureOfChanges = Optional.of("cannot list the recorded changes (" + FileErrors.describe(e) + ")");
            noteUnexamined("cannot list the recorded changes", e);
        }
    }

    /** Returns the data that the command uses, or throws the refusal if there is one. */
    RestoreSource choose() throws CommandFailedException, IOException {
        RestoreSource source = sourceOf(chosen().data());
        return places.otherGroup()
                .map(group -> source.as(source.candidate().ofGroup(group)))
                .orElse(source);
    }

    private AuthChangeRanking chosen() throws CommandFailedException, IOException {
        RestoreSelection now = choice();
        if (chosen == null) {
            Optional<RestoreRefusal> refusal = now.refusal();
            if (refusal.isPresent()) {
                throw new RestoreRefusedException(exitCodeOf(refusal.get(), now), refusal.get());
            }
            AuthChangeRanking ranked = rankByUsers(now.chosen().orElseThrow().data(), now);
            requireConsent(ranked.warnings(), ranked.data(), now);
            chosen = ranked;
        }
        return chosen;
    }

    private ExitCode exitCodeOf(RestoreRefusal refusal, RestoreSelection now) {
        return dataFailure.orElseGet(() -> switch (refusal.cause()) {
            case NO_SUCH_DATA -> ExitCode.CONFIGURATION;
            case UNUSABLE -> ExitCode.PEERS_FILE;
            case LOSS -> now.chosen().isEmpty() ? storeFailure.orElse(ExitCode.REFUSED) : ExitCode.REFUSED;
        });
    }

    RestoreSource sourceOf(RestoreCandidate data) throws IOException {
        RestoreSource base = sources.get(data.baseName());
        if (base == null) {
            BackupInventoryBuilder backup = places.backup().orElseThrow();
            base = RestoreSource.stored(
                    data, backup.snapshotOf(data), backup.backup().files());
        }
        return data.kind() == RestoreCandidate.Kind.CHANGES
                ? base.continuedTo(data, Objects.requireNonNull(changes.get(data.baseName())))
                : base.as(data);
    }

    /** Returns the {@linkplain NodeDataFinder#usersVersion version of the users} in the data, or empty if it cannot be read. The plan then has a warning. */
    OptionalLong usersVersion(RestoreCandidate data) {
        try {
            RestoreSource source = sourceOf(data);
            OptionalLong described =
                    source.description().map(Snapshot::usersVersion).orElse(OptionalLong.empty());
            return described.isPresent() || places.nodes().isEmpty() || inventory.hasFlaw(data)
                    ? described
                    : places.nodes().get().usersVersion(source);
        } catch (IOException | CommandFailedException _) {
            return OptionalLong.empty();
        }
    }

    /** Fetches the chosen data, and uses it. If that fails, the next candidate is used if it loses nothing, and is advised otherwise. */
    <T> T use(DataDirectoryPreparer preparer, Use<T> use) throws CommandFailedException, IOException {
        while (true) {
            RestoreSource source = choose();
            InventoryEntry.Flaw.Kind ofDamage = InventoryEntry.Flaw.Kind.DAMAGED;
            try {
                DataDirectoryPreparer.Database database = checked(preparer.database(source, intent.until()), preparer);
                ofDamage = InventoryEntry.Flaw.Kind.FAILED;
                if (database.proof() == ReplayHashCheck.OTHER_KEYS) {
                    dataFailure = Optional.of(ExitCode.PEERS_FILE);
                    add(List.of(distrust(source.candidate())));
                    chosen();
                }
                List<DataLoss> ofUsers =
                        applySavedUsers(database, preparer.workspace()).stream().toList();
                requireConsent(ofUsers, chosen().data(), choice());
                ofUsers.forEach(database.findings()::add);
                return use.of(source, database);
            } catch (IOException e) {
                boolean ofSnapshot =
                        e instanceof DamagedSnapshotException || e instanceof DataDirectoryPreparer.TooLate;
                String name = source.candidate().name();
                dataFailure = dataFailure.or(() -> Optional.of(source.exitCodeOf(e)));
                add(List.of(
                        ofSnapshot
                                ? new InventoryEntry.Flaw(chosen().data().baseName(), ofDamage, problemOf(e, source))
                                : new InventoryEntry.Flaw(
                                        name, InventoryEntry.Flaw.Kind.FAILED, FileErrors.problem(e))));
            }
        }
    }

    private DataDirectoryPreparer.Database checked(
            DataDirectoryPreparer.Database database, DataDirectoryPreparer preparer) throws IOException {
        // The members of a cluster that serves compare their data with one another.
        boolean serves =
                inventory.group().filter(seen -> seen.clusters().serves()).isPresent();
        return database.data().isOnNode() && !serves && backup().isPresent()
                ? new NodeDataChecker(preparer, backup().get().backup()).check(database)
                : database;
    }

    /** A node and the backup are one witness against another, so the operator chooses. */
    private InventoryEntry.Distrust distrust(RestoreCandidate data) throws IOException {
        if (!data.isOnNode()) {
            return InventoryEntry.Distrust.otherKeys(data.name());
        }
        RestoreSelection stored = backup().orElseThrow()
                .endOf(data.version().cluster().orElseThrow(), intent.consent(), inventory.group());
        Fix instead = stored.best()
                .map(it -> Fix.of(
                        "unless the member that recorded had wrong values, "
                                + intent.consent().request().verb() + " " + it,
                        stored.requestFor(it).commandLine()))
                .orElse(Fix.NONE);
        return InventoryEntry.Distrust.otherKeysOnNode(data, instead);
    }

    /** A snapshot that is later than the moment is advised by its name, because the recorded changes may not reach its revision. */
    private Problem problemOf(IOException failure, RestoreSource source) {
        Problem problem = FileErrors.problem(failure);
        if (failure instanceof DamagedSnapshotException
                && source.candidate().version().cluster().isEmpty()
                && source.candidate().kind() == RestoreCandidate.Kind.GIVEN) {
            return problem.then(Fix.of("copy or save that snapshot again, or name another one"));
        }
        if (!(failure instanceof DataDirectoryPreparer.TooLate)
                || source.description().isEmpty()) {
            return problem;
        }
        RestoreRequest request = intent.consent().request();
        SnapshotId id = source.description().get().id();
        DataName name = request.isLatest()
                ? new DataName.OfSnapshot(id)
                : places.backup()
                        .map(it -> DataName.parse(it.backup().files().urlOfData(id)))
                        .orElse(request.source());
        return problem.then(Fix.of(
                "if that later revision will do, " + request.verb() + " the whole snapshot",
                request.withData(name, PointInTime.LATEST).commandLine()));
    }

    /**
     * Returns the lines of the plan that say what the chosen data loses. The caller passes the revision, because that of a file is only known after
     * it was read.
     */
    RestoreSummary.Builder lines(long revision) throws CommandFailedException, IOException {
        return lines(revision, Optional.empty());
    }

    /** The same for a restore, which also gives up the later changes in the group's backup. */
    RestoreSummary.Builder lines(long revision, Optional<LaterRecording> recorded)
            throws CommandFailedException, IOException {
        AuthChangeRanking data = chosen();
        RestoreSummary.Builder lines = new RestoreSummary.Builder();
        proof().map(TimeProof::line).ifPresent(lines::say);
        choice().losses(data.data().at(revision), recorded).forEach(lines::add);
        data.warnings().forEach(lines::add);
        return lines;
    }

    Optional<TimeProof> proof() {
        return intent.until().proof();
    }
}
