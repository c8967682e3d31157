package io.etcdaws.backup.ports;

import io.etcdaws.backup.BackupReader;
import io.etcdaws.backup.restore.rules.LostBackupFiles;
import io.etcdaws.backup.snapshot.BackupUrl;
import io.etcdaws.backup.snapshot.GroupBackupLocation;
import io.etcdaws.backup.snapshot.LostFileSearch;
import io.etcdaws.backup.snapshot.SnapshotRepository;
import io.etcdaws.backup.store.DownloadCache;
import io.etcdaws.backup.store.DownloadResources;
import io.etcdaws.backup.store.FetchBudget;
import io.etcdaws.backup.store.SnapshotStore;
import io.etcdaws.membership.ClusterAccess;
import io.etcdaws.model.Observation;
import io.etcdaws.model.check.SafetyCheckResult;
import io.etcdaws.platform.CommandFailedException;
import io.etcdaws.platform.ExitCode;
import io.etcdaws.platform.cli.CommandSession;
import io.etcdaws.platform.cli.Option;
import io.etcdaws.platform.config.ConfigurationException;
import io.etcdaws.platform.config.SnapshotLocations;
import io.etcdaws.platform.config.UserTime;
import io.etcdaws.platform.os.ScratchDirectory;
import java.io.IOException;
import java.net.URI;
import java.util.Optional;
import java.util.function.Consumer;

/** Opens the backup that a command reads, as its options {@code --from} and {@code --as-of} say. */
public final class BackupAccess extends BackupStores {

    public static final Option<URI> FROM = Option.of(
            "--from",
            "URL",
            BackupAccess::url,
            "Read the backup at s3://bucket/prefix/GROUP or /directory/GROUP, on any machine and without a cluster.");

    public static final Option<UserTime> AS_OF = Option.of(
            "--as-of",
            "TIME",
            UserTime::parse,
            "Read the backup as it was at this time, before files were deleted, overwritten or added. Requires a bucket with versioning.");

    /** {@code seen} is empty if the backup was opened without its group. */
    public record Opened(BackupReader backup, Optional<Observation> seen) {}

    private final CommandSession session;
    private Optional<GroupBackupLocation> openedByUrl = Optional.empty();
    private Optional<SafetyCheckResult<LostBackupFiles>> lostFiles = Optional.empty();

    private BackupAccess(CommandSession session) {
        super(
                ClusterAccess.of(session),
                new DownloadResources(FetchBudget.ofCommand(), DownloadCache.in(ScratchDirectory.ON_DISK)),
                session::atEnd);
        this.session = session;
    }

    public static BackupAccess of(CommandSession session) {
        return session.shared(BackupAccess.class, BackupAccess::new);
    }

    private static URI url(String text) {
        return SnapshotLocations.parse(text)
                .or(() -> SnapshotLocations.parseArgument(text))
                .orElseThrow(() -> new IllegalArgumentException("'" + text + "' is not " + SnapshotLocations.ALLOWED));
    }

    /** Opens the backup that {@code --from} names, or else the backup of this node's group. */
    public Opened open() throws CommandFailedException, IOException {
        Optional<URI> from = session.invocation().value(FROM);
        if (from.isEmpty()) {
            location();
            Observation seen = observe();
            return opened(snapshots(seen).orElseThrow(), Optional.of(seen));
        }
        BackupUrl url = new BackupUrl(from.get(), this::store);
        GroupBackupLocation group = groupAt(url);
        if (!url.asGroup().map(GroupBackupLocation::toString).equals(Optional.of(group.toString()))) {
            session.terminal().errors().println(from.get() + " has one group: " + group);
        }
        return opened(group.snapshots(), Optional.empty());
    }

    @Override
    public GroupBackupLocation groupAt(BackupUrl url) throws IOException, CommandFailedException {
        openedByUrl = Optional.of(super.groupAt(url));
        return openedByUrl.get();
    }

    public LostFileSearch lostFileSearchAt(URI url) {
        return openedByUrl
                .map(LostFileSearch::in)
                .orElseGet(() -> LostFileSearch.atEmptied(
                        new BackupUrl(url, this::store),
                        session.settings().aws().group().clusterTagKey()));
    }

    /**
     * Opens the backup, and warns if it lacks recorded changes. There is no warning while the cluster serves, because its location is no copy, and
     * its nodes report on the recording themselves.
     */
    private Opened opened(SnapshotRepository snapshots, Optional<Observation> seen) {
        BackupReader backup = new BackupReader(snapshots, session::progress);
        if (seen.filter(it -> it.clusters().serves()).isEmpty()) {
            backup.absentChanges().ifPresent(session.terminal().errors()::println);
        }
        session.atEnd(
                () -> snapshots.group().remark().ifPresent(session.terminal().errors()::println));
        return new Opened(backup, seen);
    }

    /** Observes the group. If that fails, as it does outside an instance, the message suggests {@code --from} where the command has that option. */
    public Observation observe() throws CommandFailedException {
        try {
            return ClusterAccess.of(session).observe();
        } catch (CommandFailedException e) {
            throw session.invocation().command().usage().options().contains(FROM)
                    ? new CommandFailedException(
                            e.exitCode(),
                            e.getMessage()
                                    + ". To read a backup without its group, add --from s3://bucket/prefix/GROUP")
                    : e;
        }
    }

    @Override
    public SnapshotStore store(URI location) {
        SnapshotStore present = presentStore(location);
        return session.invocation()
                .value(AS_OF)
                .map(time -> present.versions()
                        .orElseThrow(() -> new ConfigurationException(
                                "--as-of requires a bucket with versioning, but " + location + " is a directory"))
                        .asOf(time.instant()))
                .orElse(present);
    }

    @Override
    public Optional<SafetyCheckResult<LostBackupFiles>> searchLostFiles(
            GroupBackupLocation group, Consumer<String> operator) {
        lostFiles = super.searchLostFiles(group, operator);
        return lostFiles;
    }

    /** Returns the result of {@link #searchLostFiles}, or empty if this command has not searched. */
    public Optional<SafetyCheckResult<LostBackupFiles>> lostFiles() {
        return lostFiles;
    }

    public URI location() throws CommandFailedException {
        String missing = "etcd-aws.snapshot.location is not set (ETCD_AWS_SNAPSHOT_LOCATION): set it to ";
        return session.settings()
                .backup()
                .snapshots()
                .location()
                .orElseThrow(
                        () -> new CommandFailedException(ExitCode.CONFIGURATION, missing + SnapshotLocations.ALLOWED));
    }
}
