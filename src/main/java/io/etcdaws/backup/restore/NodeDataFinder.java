package io.etcdaws.backup.restore;

import io.etcdaws.backup.restore.ports.RestorePorts;
import io.etcdaws.backup.restore.replay.ChangeReplayer;
import io.etcdaws.backup.restore.rules.InventoryEntry;
import io.etcdaws.backup.restore.rules.RestoreCandidate;
import io.etcdaws.backup.restore.rules.RestoreCandidate.Kind;
import io.etcdaws.backup.rules.DataStateVersion;
import io.etcdaws.backup.snapshot.DataDifferenceMarkerFile;
import io.etcdaws.backup.snapshot.GroupBackupLocation;
import io.etcdaws.backup.snapshot.SnapshotFile;
import io.etcdaws.model.DataDirectory;
import io.etcdaws.model.Observation;
import io.etcdaws.model.PeerState.MemberWithData;
import io.etcdaws.model.advice.Problem;
import io.etcdaws.model.aws.Instance;
import io.etcdaws.model.aws.InstanceId;
import io.etcdaws.model.check.SafetyCheckResult;
import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.model.etcd.DatabaseStatus;
import io.etcdaws.model.etcd.HostAddress;
import io.etcdaws.platform.CommandFailedException;
import io.etcdaws.platform.datadir.DamagedSnapshotException;
import io.etcdaws.platform.datadir.DataDifferenceNote;
import io.etcdaws.platform.datadir.DatabaseFile;
import io.etcdaws.platform.datadir.EtcdSnapshotTool;
import io.etcdaws.platform.datadir.SetAsideDatabases;
import io.etcdaws.platform.datadir.WalTail;
import io.etcdaws.platform.etcd.EtcdException;
import io.etcdaws.platform.files.FileErrors;
import io.etcdaws.platform.os.Threads;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Stream;

/** Finds the data on this node's disk, and on the other nodes. Unreadable data does not end the search. */
final class NodeDataFinder {
    private final RestorePorts ports;
    private final EtcdSnapshotTool tool;
    private final DataDirectorySwap data;
    private final RestoreWorkspace workspace;
    private final Observation seen;
    private final List<RestoreSource> sources = new ArrayList<>();
    private final List<InventoryEntry> problems = new ArrayList<>();

    NodeDataFinder(
            RestorePorts ports,
            EtcdSnapshotTool tool,
            DataDirectorySwap data,
            RestoreWorkspace workspace,
            Observation seen)
            throws IOException {
        this.ports = ports;
        this.tool = tool;
        this.data = data;
        this.workspace = workspace;
        this.seen = seen;
        List<RestoreCandidate> running = running(ports, seen);
        addOwnData(running.stream().filter(this::isOwn).findFirst());
        running.stream().filter(it -> !isOwn(it)).forEach(member -> sources.add(streamed(member)));
    }

    Observation seen() {
        return seen;
    }

    List<RestoreSource> sources() {
        return sources;
    }

    List<InventoryEntry> findings() {
        return Stream.concat(sources.stream().map(RestoreSource::candidate), problems.stream())
                .toList();
    }

    Optional<RestoreSource> findOn(InstanceId instance) {
        return seen.isSelf(instance) ? findOwn() : findNamed(instance.value());
    }

    Optional<RestoreSource> findAt(Path database) {
        Path path = database.toAbsolutePath().normalize();
        return path.equals(data.presentDatabase()) ? findOwn() : findNamed(path.toString());
    }

    /** This node's data is named by its instance id while its etcd runs, and by its path otherwise. */
    private Optional<RestoreSource> findOwn() {
        return findNamed(seen.self().id().value())
                .or(() -> findNamed(data.presentDatabase().toString()));
    }

    private Optional<RestoreSource> findNamed(String name) {
        return sources.stream().filter(it -> it.candidate().name().equals(name)).findFirst();
    }

    private boolean isOwn(RestoreCandidate member) {
        return member.name().equals(seen.self().id().value());
    }

    /** Finds the members of the group whose etcd reports its revision, including the member of this node. */
    static List<RestoreCandidate> running(RestorePorts ports, Observation seen) {
        Map<InstanceId, HostAddress> nodes =
                new LinkedHashMap<>(Map.of(seen.self().id(), seen.self().address()));
        seen.otherInstances().forEach(other -> other.address().ifPresent(address -> nodes.put(other.id(), address)));
        List<RestoreCandidate> running = new ArrayList<>();
        Instant now = Threads.wallClock();
        nodes.forEach((id, address) -> {
            if (seen.peers().get(address) instanceof MemberWithData member) {
                ports.peers()
                        .revision(address)
                        .ifPresent(revision -> running.add(RestoreCandidate.running(
                                id, member, revision, now, seen, ports.peers().logsIn())));
            }
        });
        return running;
    }

    /**
     * Returns the {@linkplain DatabaseStatus#usersVersion version of the users} in the data, or empty if it is not available. A snapshot is fetched for
     * this, because only its database has the version.
     */
    OptionalLong usersVersion(RestoreSource source) throws IOException, CommandFailedException {
        RestoreCandidate of = source.candidate();
        return switch (of.kind()) {
            case RUNNING_MEMBER -> ports.peers().usersVersion(addressOf(of));
            case OUT_OF_REACH -> OptionalLong.empty();
            case DATABASE -> usersVersionIn(isOwn(of) ? data.presentDatabase() : Path.of(of.name()));
            case SNAPSHOT, CHANGES, BEFORE_RESTORE, SUSPECT, UNDESCRIBED, GIVEN -> fetchUsersVersion(source);
        };
    }

    private OptionalLong fetchUsersVersion(RestoreSource source) throws IOException, CommandFailedException {
        Optional<SnapshotFile> kept = workspace.kept(source);
        if (kept.isPresent()) {
            return usersVersionIn(kept.get().path());
        }
        SnapshotFile unpacked = source.unpack(
                workspace.fileToKeep(),
                workspace.room(),
                () -> ports.operator().progress("Reading the users of " + source.nameOfFile()));
        workspace.keep(source, unpacked);
        return usersVersionIn(unpacked.path());
    }

    private static OptionalLong usersVersionIn(Path database) throws IOException {
        try (DatabaseFile file = new DatabaseFile(database)) {
            return OptionalLong.of(file.usersVersion());
        }
    }

    private HostAddress addressOf(RestoreCandidate member) {
        return isOwn(member)
                ? seen.self().address()
                : seen.group()
                        .find(new InstanceId(member.name()))
                        .flatMap(Instance::address)
                        .orElseThrow();
    }

    private RestoreSource streamed(RestoreCandidate member) {
        HostAddress address = addressOf(member);
        return RestoreSource.of(member, () -> {
            try {
                return ports.peers().snapshotOf(address).data();
            } catch (EtcdException e) {
                throw new IOException("cannot get a snapshot from the etcd at " + address + ": " + e.getMessage(), e);
            }
        });
    }

    /** Adds the present data, and the last data that was set aside, for example by a restore that was interrupted. */
    private void addOwnData(Optional<RestoreCandidate> running) throws IOException {
        Path present = data.presentDatabase();
        if (running.isPresent()) {
            RestoreCandidate own = running.get();
            addVerdict(own, present);
            // Without quorum nothing changes in the file, so a copy is whole.
            RestoreSource source = own.kind() == Kind.RUNNING_MEMBER
                    ? streamed(own)
                    : RestoreSource.of(own, () -> Files.newInputStream(present));
            // A survivor may never learn that its last entries were committed. While a cluster serves, that cluster
            // decides about them.
            sources.add(seen.clusters().serves() || Files.notExists(present) ? source : withLogTail(source, present));
        } else if (!Files.notExists(present)) {
            addDatabase(present, seen.dataDirectory().cluster());
        }
        for (Path old : data.oldDatabases()) {
            if (addDatabase(old, Optional.empty())) {
                return;
            }
        }
    }

    private void addVerdict(RestoreCandidate candidate, Path database) {
        switch (DataDifferenceNote.ofDatabase(database).check()) {
            case SafetyCheckResult.Passed() -> {}
            case SafetyCheckResult.Failed(var _) ->
                problems.add(InventoryEntry.Distrust.memberDiffers(candidate.name()));
            case SafetyCheckResult.CouldNotRun(Problem cause) ->
                problems.add(new InventoryEntry.Unexamined(
                        "cannot tell whether " + candidate + " was found to differ (" + cause.text() + ")"));
        }
    }

    /** Returns a finding for each other node whose data the store marks as differing. This node cannot read the notes on their disks. */
    List<InventoryEntry> verdictsIn(GroupBackupLocation backup) throws IOException {
        List<InventoryEntry> verdicts = new ArrayList<>();
        for (Instance other : seen.otherInstances().toList()) {
            Optional<DataDirectory.Identity> member = RestoreCandidate.identityOn(other, seen);
            if (member.isPresent() && new DataDifferenceMarkerFile(backup, member.get()).exists()) {
                verdicts.add(InventoryEntry.Distrust.memberDiffers(other.id().value()));
            }
        }
        return verdicts;
    }

    /** Adds a database, and returns whether it can be used. Unless its cluster was observed, the cluster is read from the log beside the database. */
    private boolean addDatabase(Path database, Optional<ClusterId> observed) {
        try {
            return addOfCluster(database, observed.isPresent() ? observed : SetAsideDatabases.clusterOf(database));
        } catch (IOException e) {
            addUnexamined(database, FileErrors.describe(e));
            return false;
        }
    }

    private boolean addOfCluster(Path database, Optional<ClusterId> cluster) {
        try {
            long revision = revisionOf(database);
            // An etcd that has never served leaves a database without a revision.
            if (revision > 0) {
                addCandidate(database, cluster, revision);
            }
            return revision > 0;
        } catch (DamagedSnapshotException e) {
            problems.add(new InventoryEntry.Skipped("Skipping a database, because " + e.getMessage()));
        } catch (IOException e) {
            addUnchecked(database, cluster, FileErrors.describe(e));
        }
        return false;
    }

    /** Adds a database that could not be checked. Its revision can be read without etcd's tool, and shows whether other data loses anything. */
    private void addUnchecked(Path database, Optional<ClusterId> cluster, String why) {
        try {
            RestoreCandidate candidate = addCandidate(database, cluster, ChangeReplayer.revisionOf(database));
            problems.add(new InventoryEntry.Flaw(
                    candidate.name(),
                    InventoryEntry.Flaw.Kind.UNCHECKED,
                    Problem.of("etcd-aws cannot check " + candidate + ": " + why)));
        } catch (IOException _) {
            addUnexamined(database, why);
        }
    }

    private void addUnexamined(Path database, String why) {
        problems.add(new InventoryEntry.Unexamined("cannot examine " + database + " (" + why + ")"));
    }

    private RestoreCandidate addCandidate(Path database, Optional<ClusterId> cluster, long revision)
            throws IOException {
        DataStateVersion version = new DataStateVersion(
                cluster, revision, Files.getLastModifiedTime(database).toInstant());
        String path = database.toString();
        RestoreCandidate candidate = database.equals(data.presentDatabase())
                ? RestoreCandidate.ownDatabase(path, version)
                : new RestoreCandidate(
                        path, "the data that was set aside in " + path, Kind.DATABASE, version, List.of());
        addVerdict(candidate, database);
        sources.add(withLogTail(RestoreSource.of(candidate, () -> Files.newInputStream(database)), database));
        return candidate;
    }

    private RestoreSource withLogTail(RestoreSource source, Path database) {
        try {
            WalTail tail = WalTail.of(database, data.logOf(database));
            if (tail.end() == WalTail.End.BROKEN) {
                problems.add(new InventoryEntry.BrokenLog(source.candidate()));
            }
            if (!tail.requests().isEmpty()) {
                problems.add(new InventoryEntry.LogTail(source.candidate(), tail.mostRevisions(), tail.last()));
                return source.withLog(data.logOf(database));
            }
        } catch (IOException e) {
            addUnexamined(data.logOf(database), FileErrors.describe(e));
        }
        return source;
    }

    /**
     * Returns the revision of a database. The present database is copied first, because etcd may start at any moment and lock it, and the tool would
     * then wait forever.
     */
    private long revisionOf(Path database) throws IOException {
        if (!database.equals(data.presentDatabase())) {
            return tool.revision(database.toString(), database);
        }
        Path copy = workspace.copy(database);
        try {
            return tool.revision(database.toString(), copy);
        } finally {
            Files.delete(copy);
        }
    }
}
