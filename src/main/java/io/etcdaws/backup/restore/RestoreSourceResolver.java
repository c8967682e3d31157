package io.etcdaws.backup.restore;

import io.etcdaws.backup.BackupInventoryBuilder;
import io.etcdaws.backup.BackupReader;
import io.etcdaws.backup.restore.ports.RestorePorts;
import io.etcdaws.backup.restore.rules.DataLoss;
import io.etcdaws.backup.restore.rules.DataName;
import io.etcdaws.backup.restore.rules.InventoryEntry;
import io.etcdaws.backup.restore.rules.PointInTime;
import io.etcdaws.backup.restore.rules.RestoreConsent;
import io.etcdaws.backup.restore.rules.RestoreIntent;
import io.etcdaws.backup.restore.rules.RestoreOption;
import io.etcdaws.backup.restore.rules.RestoreRefusal;
import io.etcdaws.backup.restore.rules.RestoreRequest;
import io.etcdaws.backup.restore.rules.StdinRedirectedCommand;
import io.etcdaws.backup.restore.rules.UnreadNodeDataRules;
import io.etcdaws.backup.rules.SnapshotName;
import io.etcdaws.backup.snapshot.BackupUrl;
import io.etcdaws.backup.snapshot.GroupBackupLocation;
import io.etcdaws.backup.snapshot.Snapshot;
import io.etcdaws.backup.snapshot.SnapshotRepository;
import io.etcdaws.backup.snapshot.SuspectSnapshotMarkers;
import io.etcdaws.backup.store.SnapshotStore;
import io.etcdaws.model.Observation;
import io.etcdaws.model.ScalingGroup;
import io.etcdaws.model.advice.EtcdAwsCommand;
import io.etcdaws.model.advice.ExternalCommand;
import io.etcdaws.model.advice.Fix;
import io.etcdaws.model.advice.Problem;
import io.etcdaws.model.aws.InstanceId;
import io.etcdaws.model.etcd.SnapshotId;
import io.etcdaws.platform.CommandFailedException;
import io.etcdaws.platform.ExitCode;
import io.etcdaws.platform.config.SimilarNameFinder;
import io.etcdaws.platform.etcd.client.ChangeSource;
import io.etcdaws.platform.files.FileErrors;
import io.etcdaws.platform.os.ProcessUser;
import io.etcdaws.platform.os.Threads;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/** Resolves a request into a {@link RestoreIntent}, and into the places in which a {@link RestoreSourceLoader} looks for its data. */
final class RestoreSourceResolver {
    static final String DATA = ".db.gz";

    private final RestorePorts ports;
    private final RestoreWorkspace workspace;
    private final RestoreExecutor.Invocation invocation;
    private final List<RetryingSnapshotStore> stores = new ArrayList<>();
    private Optional<BackupReader> ownBackup = Optional.empty();

    RestoreSourceResolver(RestorePorts ports, RestoreWorkspace workspace, RestoreExecutor.Invocation invocation) {
        this.ports = ports;
        this.workspace = workspace;
        this.invocation = invocation;
    }

    private Optional<BackupReader> ownBackup(Observation seen) {
        ownBackup = ownBackup.or(() -> ports.stores()
                .snapshots(seen)
                .map(SnapshotRepository::group)
                .map(group -> new BackupReader(
                        group.through(retrying(group.store())).snapshots(), ports.operator()::progress)));
        return ownBackup;
    }

    private SnapshotStore retrying(SnapshotStore store) {
        RetryingSnapshotStore retrying = new RetryingSnapshotStore(store, ports.operator()::warn);
        stores.add(retrying);
        return retrying;
    }

    private boolean hasStoreFault() {
        return stores.stream().anyMatch(RetryingSnapshotStore::hasFailed);
    }

    /** Looks for the requested data in the group's backup, and on its nodes. */
    RestoreSourceLoader inGroup(NodeDataFinder nodes, RestoreConsent consent)
            throws CommandFailedException, IOException {
        return switch (invocation.request().source()) {
            case DataName.Latest() -> latestInGroup(nodes, consent);
            case DataName.StandardInput() -> inGroup(nodes, consent, standardInput());
            case DataName.MayBeFile name -> inGroup(nodes, consent, named(name, nodes));
        };
    }

    private RestoreSourceLoader latestInGroup(NodeDataFinder nodes, RestoreConsent consent)
            throws CommandFailedException, IOException {
        Observation seen = nodes.seen();
        Optional<BackupReader> backup = ownBackup(seen);
        PointInTime until = invocation.request().until();
        if (backup.isPresent() && !until.isLatest()) {
            until = resolve(
                    backup.get(),
                    ports.peers().confirmed(seen),
                    consent.again().with(RestoreOption.ACCEPT_LOSS, needsToAcceptSilence(consent, seen)));
        }
        RestoreSourceLoader loader = open(until, consent, placesOf(backup, nodes));
        loader.add(
                seen
                        .group()
                        .record()
                        .backups()
                        .otherThan(ports.stores().configuredLocation().map(URI::toString))
                        .stream()
                        .map(it -> new InventoryEntry.OtherLocation(
                                it,
                                Optional.of(it.location() + "/"
                                                + GroupBackupLocation.directoryNameOf(
                                                        seen.group().name()))
                                        .filter(_ -> it.isWhole())))
                        .toList());
        if (loader.backup().isPresent() && !seen.clusters().serves()) {
            loader.backup().get().backup().absentChanges().ifPresent(ports.operator()::warn);
        }
        return loader;
    }

    private static boolean needsToAcceptSilence(RestoreConsent consent, Observation seen) {
        return UnreadNodeDataRules.silentMajority(seen, consent)
                .filter(it -> !RestoreConsent.unattended(consent.again().without(RestoreOption.ACCEPT_LOSS))
                        .accept(it.need()))
                .isPresent();
    }

    /**
     * Looks in the group for what the data from a URL replaces. Damage to a snapshot with the same id in the group's own backup does not affect that
     * data.
     */
    RestoreSourceLoader inGroupFromUrl(NodeDataFinder nodes, RestoreConsent consent, RestoreSource data)
            throws IOException {
        return inGroup(
                nodes,
                consent,
                data.as(data.candidate().namedBy(invocation.request().source().toString())));
    }

    /** Looks in the group for what the given data replaces. */
    private RestoreSourceLoader inGroup(NodeDataFinder nodes, RestoreConsent consent, RestoreSource data)
            throws IOException {
        return new RestoreSourceLoader(
                ports,
                workspace,
                new RestoreIntent.Named(data.candidate(), consent),
                placesOf(ownBackup(nodes.seen()), nodes),
                List.of(data));
    }

    private RestoreSourceLoader.Places placesOf(Optional<BackupReader> backup, NodeDataFinder nodes) {
        return new RestoreSourceLoader.Places(
                backup.map(BackupInventoryBuilder::new), Optional.empty(), Optional.of(nodes), this::hasStoreFault);
    }

    /** Looks only at this file, without the group. */
    RestoreSourceLoader withoutGroup(RestoreSource file, boolean isAutomatic) throws IOException {
        return new RestoreSourceLoader(
                ports,
                workspace,
                new RestoreIntent.Named(file.candidate(), consentWithoutGroup(isAutomatic)),
                new RestoreSourceLoader.Places(
                        Optional.empty(), Optional.empty(), Optional.empty(), this::hasStoreFault),
                List.of(file));
    }

    private RestoreConsent consentWithoutGroup(boolean isAutomatic) {
        return new RestoreConsent(invocation.request(), !invocation.confirmed(), false, isAutomatic);
    }

    /** Looks for the requested data at a URL, which may name a file, a group, or a location that holds one group. */
    RestoreSourceLoader atUrl(URI source, boolean isAutomatic) throws CommandFailedException, IOException {
        BackupUrl url =
                new BackupUrl(source, location -> retrying(ports.stores().store(location)));
        Optional<RestoreSource> file = fileAt(url);
        if (file.isPresent()) {
            return withoutGroup(file.get(), isAutomatic);
        }
        GroupBackupLocation group = groupAt(url);
        BackupReader backup = new BackupReader(group.snapshots(), ports.operator()::progress);
        backup.absentChanges().ifPresent(ports.operator()::warn);
        PointInTime until = backup.catalog().readable().isEmpty()
                ? invocation.request().until()
                : resolve(backup, Optional.empty(), invocation.request().without(RestoreOption.ACCEPT_LOSS));
        return open(
                until,
                consentWithoutGroup(isAutomatic),
                new RestoreSourceLoader.Places(
                        Optional.of(new BackupInventoryBuilder(backup)),
                        Optional.of(group.name()),
                        Optional.empty(),
                        this::hasStoreFault));
    }

    private GroupBackupLocation groupAt(BackupUrl url) throws IOException, CommandFailedException {
        try {
            return ports.stores().groupAt(url);
        } catch (CommandFailedException e) {
            throw OtherToolsBackup.whatToNameAt(url.url(), invocation.request())
                    .map(problem -> new CommandFailedException(ExitCode.CONFIGURATION, problem))
                    .orElse(e);
        }
    }

    /**
     * Resolves the requested time into a revision. If none is proven, the failure advises the nearest proven revisions, or a retry if the store has
     * failed and may have the proof.
     */
    private PointInTime resolve(BackupReader backup, Optional<ChangeSource.Confirmed> serving, RestoreRequest again)
            throws IOException, CommandFailedException {
        try {
            return backup.resolve(
                    invocation.request().until(),
                    Threads.wallClock(),
                    serving,
                    ports.operator()::say,
                    point -> again.at(point).commandLine());
        } catch (CommandFailedException e) {
            throw hasStoreFault()
                    ? new CommandFailedException(e.exitCode(), e.problem().wording(), RestoreRefusal.toRepeat(again))
                    : e;
        }
    }

    /**
     * Opens the places for a moment, however their backup was named. It searches that backup for deleted files, so that older data is not mistaken for
     * the latest. The search is skipped if the operator confirms the plan or accepts the loss.
     */
    private RestoreSourceLoader open(PointInTime until, RestoreConsent consent, RestoreSourceLoader.Places places)
            throws IOException {
        RestoreSourceLoader loader =
                new RestoreSourceLoader(ports, workspace, RestoreIntent.of(until, consent), places, List.of());
        if (invocation.wantsLatest()
                && invocation.request().asOf().isEmpty()
                && !consent.accept(DataLoss.Need.CONFIRMATION)) {
            // A backup that cannot be listed is a finding already, and the search would wait for it again.
            loader.backup()
                    .flatMap(it ->
                            ports.stores().searchLostFiles(it.backup().files().group(), ports.operator()::warn))
                    .ifPresent(result -> loader.add(List.of(new InventoryEntry.LostFilesCheck(result))));
        }
        return loader;
    }

    private Optional<RestoreSource> fileAt(BackupUrl url) throws IOException, CommandFailedException {
        Optional<SnapshotStore> parent = url.parent();
        if (parent.isEmpty()) {
            return Optional.empty();
        }
        String last = Objects.requireNonNull(
                        URI.create("file:///" + url.lastPart()).getPath())
                .substring(1);
        for (String name : List.of(last, last + DATA)) {
            if (parent.get().has(name)) {
                if (!invocation.request().until().isLatest()) {
                    throw new CommandFailedException(
                            ExitCode.CONFIGURATION,
                            "--at and --revision cannot be used, because " + url.url()
                                    + " is one snapshot. Name its group instead: the URL without /CLUSTER/TIME");
                }
                warnIfSuspect(parent.get(), name);
                return Optional.of(RestoreSource.file(
                        url.url().toString(),
                        Threads.wallClock(),
                        () -> parent.get().open(name)));
            }
        }
        return Optional.empty();
    }

    private void warnIfSuspect(SnapshotStore directory, String file) {
        try {
            SuspectSnapshotMarkers.whySuspect(directory, file)
                    .ifPresent(why -> ports.operator().warn("This snapshot is suspect, because " + why));
        } catch (IOException e) {
            ports.operator().warn("Cannot tell whether this snapshot is suspect: " + FileErrors.describe(e));
        }
    }

    /** Finds data by the path of a database, an instance's id, a snapshot's id or name, or the name of a file. */
    private RestoreSource named(DataName.MayBeFile name, NodeDataFinder nodes)
            throws CommandFailedException, IOException {
        Path path = Path.of(name.fileName());
        Optional<RestoreSource> onNode = switch (name) {
            case DataName.OfInstance(InstanceId id) -> nodes.findOn(id);
            case DataName.OfSnapshot _, DataName.OfNamedSnapshot _, DataName.Place _ -> nodes.findAt(path);
        };
        if (onNode.isPresent()) {
            return onNode.get();
        }
        if (Files.exists(path)) {
            return file(name);
        }
        Observation seen = nodes.seen();
        return switch (name) {
            case DataName.OfSnapshot(SnapshotId id) -> stored(id, seen);
            case DataName.OfNamedSnapshot(SnapshotName given) -> {
                Optional<SnapshotId> id = idOf(given, seen);
                yield id.isPresent() ? stored(id.get(), seen) : file(name);
            }
            case DataName.OfInstance(InstanceId id) ->
                throw new CommandFailedException(ExitCode.CONFIGURATION, whyNoDataOn(id, seen.group()));
            case DataName.Place _ -> file(name);
        };
    }

    private Optional<SnapshotId> idOf(SnapshotName name, Observation seen) throws IOException, CommandFailedException {
        Optional<BackupReader> backup = ownBackup(seen);
        return backup.isEmpty()
                ? Optional.empty()
                : backup.get().files().names().find(name);
    }

    private Problem whyNoDataOn(InstanceId id, ScalingGroup group) {
        Fix latest = Fix.of(
                invocation.request().verb() + " the newest data that exists",
                invocation
                        .request()
                        .withData(DataName.LATEST, PointInTime.LATEST)
                        .without(RestoreOption.REPLACE)
                        .commandLine());
        return group.find(id)
                .map(instance -> instance.state().terminal()
                        ? new Problem(id + " is terminated", latest)
                        : new Problem(
                                "no etcd with data answers on " + id,
                                Fix.on(List.of(id), "start it there, also if it hangs", ExternalCommand.RESTART_ETCD)))
                .orElse(new Problem(id + " is not an instance of group " + group.name(), latest));
    }

    /** Returns the stored snapshot with this id, or fails with the reason. A store may deliver a snapshot although it cannot list its snapshots. */
    private RestoreSource stored(SnapshotId id, Observation seen) throws IOException, CommandFailedException {
        Optional<BackupReader> backup = ownBackup(seen);
        Optional<Snapshot> found =
                backup.isEmpty() ? Optional.empty() : backup.get().find(id);
        if (found.isPresent() && !backup.orElseThrow().files().group().has(id.cluster())) {
            ports.operator()
                    .warn("Snapshot " + id + " is not of this cluster, but of one with another group.cluster-tag");
        }
        return found.map(it -> RestoreSource.stored(
                        BackupInventoryBuilder.candidateOf(it),
                        it,
                        backup.orElseThrow().files()))
                .orElseThrow(() -> new CommandFailedException(
                        ExitCode.CONFIGURATION,
                        "there is no snapshot " + id,
                        Fix.of("list the snapshots", EtcdAwsCommand.LIST_SNAPSHOTS)));
    }

    RestoreSource standardInput() {
        return RestoreSource.file("standard input", Threads.wallClock(), ports.operator()::standardInput);
    }

    RestoreSource file(DataName.MayBeFile name) throws CommandFailedException, IOException {
        Path file = Path.of(name.fileName()).toAbsolutePath();
        requireReadable(file, name);
        return GivenFileReader.read(name.fileName(), file);
    }

    private void requireReadable(Path file, DataName.MayBeFile name) throws CommandFailedException, IOException {
        if (Files.isDirectory(file)) {
            throw new CommandFailedException(
                    ExitCode.CONFIGURATION, OtherToolsBackup.whatToNameIn(file.normalize(), invocation.request()));
        }
        if (Files.notExists(file)) {
            throw new CommandFailedException(
                    ExitCode.CONFIGURATION,
                    "there is no file " + file
                            + (name instanceof DataName.OfNamedSnapshot ? ", and no snapshot of that name" : "")
                            + SimilarNameFinder.nearest(name.fileName(), List.of(DataName.LATEST.toString()))
                                    .map(it -> ". For the newest data, write " + it)
                                    .orElse(""),
                    Fix.of("name a file, or list the snapshots", EtcdAwsCommand.LIST_SNAPSHOTS));
        }
        if (!Files.isReadable(file)) {
            throw new CommandFailedException(
                    ExitCode.CONFIGURATION,
                    "user " + ProcessUser.name() + " cannot read " + file,
                    Fix.of(
                            "if the file exists, let your shell read it",
                            new StdinRedirectedCommand(invocation.request(), file.toString())));
        }
    }
}
