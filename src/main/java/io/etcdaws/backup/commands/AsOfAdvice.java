package io.etcdaws.backup.commands;

import io.etcdaws.backup.ports.BackupAccess;
import io.etcdaws.backup.restore.Restore;
import io.etcdaws.backup.rules.restore.Candidate;
import io.etcdaws.backup.rules.restore.DataChoice;
import io.etcdaws.backup.rules.restore.SnapshotLoss;
import io.etcdaws.backup.snapshot.BackupUrl;
import io.etcdaws.backup.snapshot.LostFiles;
import io.etcdaws.backup.snapshot.StoredGroup;
import io.etcdaws.backup.store.S3Versions;
import io.etcdaws.backup.store.SnapshotStore;
import io.etcdaws.membership.ClusterAccess;
import io.etcdaws.platform.CommandFailed;
import io.etcdaws.platform.ExitCode;
import io.etcdaws.platform.cli.Invocation;
import io.etcdaws.platform.cli.Misuse;
import io.etcdaws.platform.cli.Session;
import io.etcdaws.platform.config.SnapshotLocations;
import io.etcdaws.platform.config.TypedTime;
import io.etcdaws.platform.etcd.credentials.CredentialsException;
import io.etcdaws.platform.files.FileErrors;
import io.etcdaws.platform.os.Threads;
import java.io.IOException;
import java.io.PrintStream;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Tells the operator about {@code --as-of}: what it does if it is given, and otherwise that the backup has lost files. */
record AsOfAdvice(Session session) {

    private static final Logger log = LoggerFactory.getLogger(AsOfAdvice.class);

    /** A store that hangs must not delay a restore. */
    private static final Duration PATIENCE = Duration.ofSeconds(20);

    private static final String LATE = "the store has not listed their versions within " + PATIENCE.toSeconds() + " s";

    interface Reading<T> {
        T run(Session session) throws CommandFailed, IOException, CredentialsException, Misuse;
    }

    /** Also speaks after a success, because a backup that has lost its newest files looks whole. */
    <T> T around(Reading<T> reading) throws CommandFailed, IOException, CredentialsException, Misuse {
        Optional<TypedTime> time = session.invocation().value(BackupAccess.AS_OF);
        if (time.isPresent()) {
            explain(time.get());
            return reading.run(session);
        }
        try {
            T result = reading.run(session);
            hint().ifPresent(session.terminal().errors()::println);
            return result;
        } catch (CommandFailed e) {
            throw withHint(e.exitCode(), String.valueOf(e.getMessage()));
        } catch (IOException e) {
            throw withHint(ExitCode.of(e), FileErrors.describe(e));
        }
    }

    private void explain(TypedTime time) throws Misuse {
        if (time.instant().isAfter(Instant.now())) {
            throw new Misuse("--as-of: " + time.instant() + " is in the future");
        }
        PrintStream errors = session.terminal().errors();
        time.explanation().ifPresent(it -> errors.println("--as-of " + it));
        errors.println("Reading the backup as it was. Also add --as-of " + time.instant()
                + " to any command that is suggested below");
    }

    private CommandFailed withHint(ExitCode code, String why) {
        return new CommandFailed(
                code,
                why + (code == ExitCode.AWS ? "" : hint().map(it -> ". " + it).orElse("")));
    }

    /** Refuses to take older data for the latest, unless somebody has agreed to that. */
    void requireLatest(Restore.Request request, Candidate chosen) throws CommandFailed {
        boolean wantsLatest =
                ((request.isLatest() && chosen.isStored()) || request.location().isPresent())
                        && request.until().isLatest()
                        && request.asOf().isEmpty();
        DataChoice.Criteria criteria =
                new DataChoice.Criteria(false, request.until(), false, request.replace(), request.acceptsLoss());
        Optional<String> objection =
                SnapshotLoss.objection(chosen, wantsLatest && isLatestKnownToBeLost(), criteria, request.confirmed());
        if (objection.isPresent()) {
            throw new CommandFailed(ExitCode.REFUSED, objection.get());
        }
    }

    /** Roles of earlier releases may not list versions, and some stores have none. A restore must work there, too. */
    private boolean isLatestKnownToBeLost() {
        try {
            return Threads.within("lost-files", PATIENCE, LATE, this::isLatestLost);
        } catch (IOException e) {
            session.terminal()
                    .errors()
                    .println("Cannot check whether newer files of the backup were deleted: " + e.getMessage());
            return false;
        }
    }

    private boolean isLatestLost() throws IOException {
        for (StoredGroup group : groups()) {
            Optional<S3Versions> versions = group.store().versions();
            if (versions.isPresent() && new LostFiles(group, versions.get()).includeTheLatest()) {
                return true;
            }
        }
        return false;
    }

    private Optional<String> hint() {
        try {
            return Threads.within("lost-files", PATIENCE, LATE, this::search);
        } catch (IOException e) {
            log.debug("cannot list the versions of the backup", e); // Older roles may not. doctor says so.
            return Optional.empty();
        }
    }

    private Optional<String> search() throws IOException {
        for (StoredGroup group : groups()) {
            Optional<S3Versions> versions = group.store().versions();
            Optional<Instant> since =
                    versions.isEmpty() ? Optional.empty() : new LostFiles(group, versions.get()).since();
            if (since.isPresent()) {
                return Optional.of("Files of " + group + " were deleted or overwritten from " + since.get()
                        + " on. To read the backup as it was before, run: "
                        + session.invocation().repeatedWith(session.invocation().arguments()) + " --as-of "
                        + since.get());
            }
        }
        return Optional.empty();
    }

    /** Those that the command may mean. An emptied location no longer tells. */
    private List<StoredGroup> groups() throws IOException {
        ClusterAccess cluster = ClusterAccess.of(session);
        Invocation invocation = session.invocation();
        // The argument of history and undo is a key.
        Optional<URI> url = invocation
                .value(BackupAccess.FROM)
                .or(() -> invocation
                        .argument()
                        .filter(any -> invocation.command().usage().options().contains(SourceOptions.AT))
                        .flatMap(SnapshotLocations::parseArgument));
        if (url.isEmpty()) {
            return cluster
                    .lastSeen()
                    .flatMap(seen -> session.settings()
                            .snapshots()
                            .location()
                            .map(it -> new StoredGroup(
                                    BackupAccess.of(session).presentStore(it),
                                    seen.group().name())))
                    .stream()
                    .toList();
        }
        List<StoredGroup> groups = new ArrayList<>(new BackupUrl(url.get(), BackupAccess.of(session)::presentStore)
                .asGroup().stream().toList());
        SnapshotStore location = BackupAccess.of(session).presentStore(url.get());
        Optional<S3Versions> versions = location.versions();
        if (versions.isPresent()) {
            StoredGroup.in(versions.get().asOf(Instant.MAX))
                    .forEach(it -> groups.add(new StoredGroup(location, it.name())));
        }
        return groups;
    }
}
