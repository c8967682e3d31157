package io.etcdaws.backup.commands;

import io.etcdaws.backup.ports.BackupAccess;
import io.etcdaws.backup.restore.RestoreRefusedException;
import io.etcdaws.backup.restore.RestoreExecutor;
import io.etcdaws.backup.rules.DataStateVersion;
import io.etcdaws.backup.rules.restore.LostBackupFiles;
import io.etcdaws.backup.rules.restore.RestoreCandidate;
import io.etcdaws.backup.snapshot.LostFileSearch;
import io.etcdaws.backup.snapshot.SnapshotRepository;
import io.etcdaws.membership.ClusterAccess;
import io.etcdaws.model.advice.Fix;
import io.etcdaws.model.check.CheckResult;
import io.etcdaws.platform.CommandFailed;
import io.etcdaws.platform.ExitCode;
import io.etcdaws.platform.cli.Invocation;
import io.etcdaws.platform.cli.Misuse;
import io.etcdaws.platform.cli.Progress;
import io.etcdaws.platform.cli.Session;
import io.etcdaws.platform.config.SnapshotLocations;
import io.etcdaws.platform.config.TypedTime;
import io.etcdaws.platform.etcd.credentials.CredentialsException;
import io.etcdaws.platform.files.FileErrors;
import java.io.IOException;
import java.io.PrintStream;
import java.net.URI;
import java.time.Instant;
import java.util.Optional;

/** Tells the operator about {@code --as-of}: what it does if it is given, and otherwise that the backup has lost files. */
record AsOfAdvice(Session session) {

    interface Reading<T> {
        T run(Session session) throws CommandFailed, IOException, CredentialsException, Misuse;
    }

    <T> T around(Reading<T> reading) throws CommandFailed, IOException, CredentialsException, Misuse {
        return around(reading, Optional.empty());
    }

    /** Also speaks after a success, because a backup that has lost its newest files looks whole. A restore or an export gives its request. */
    <T> T around(Reading<T> reading, Optional<RestoreExecutor.Request> request)
            throws CommandFailed, IOException, CredentialsException, Misuse {
        Progress progress = session.progress("Reading the backup");
        try {
            return read(reading, request);
        } finally {
            progress.end();
        }
    }

    private <T> T read(Reading<T> reading, Optional<RestoreExecutor.Request> request)
            throws CommandFailed, IOException, CredentialsException, Misuse {
        Optional<TypedTime> time = session.invocation().value(BackupAccess.AS_OF);
        if (time.isPresent()) {
            explain(time.get());
            return reading.run(session);
        }
        try {
            T result = reading.run(session);
            findLoss()
                    .map(loss -> hint(loss, request))
                    .ifPresent(session.terminal().errors()::println);
            return result;
        } catch (CommandFailed e) {
            throw withHint(e, request);
        } catch (IOException e) {
            throw withHint(new CommandFailed(ExitCode.of(e), FileErrors.problem(e)), request);
        }
    }

    private void explain(TypedTime time) throws Misuse {
        if (time.instant().isAfter(Instant.now())) {
            throw new Misuse("--as-of: " + time.instant() + " is in the future");
        }
        PrintStream errors = session.terminal().errors();
        time.explanation().ifPresent(it -> errors.println("--as-of " + it));
        errors.println("Reading the backup as it was. Also add --as-of " + time.instant()
                + " to any command that is suggested below without it");
    }

    private CommandFailed withHint(CommandFailed failure, Optional<RestoreExecutor.Request> request) {
        Optional<LostBackupFiles> loss = lossBehind(failure);
        Optional<DataStateVersion> offered =
                failure instanceof RestoreRefusedException it ? it.offered().map(RestoreCandidate::version) : Optional.empty();
        return loss.map(it -> request.isPresent()
                        ? it.addedTo(
                                failure.problem(),
                                offered,
                                request.get().call(),
                                request.get().wantsLatest())
                        : failure.problem().and(it.toString()).then(toRead(it.since())))
                .map(problem -> new CommandFailed(failure.exitCode(), problem))
                .orElse(failure);
    }

    private Optional<LostBackupFiles> lossBehind(CommandFailed failure) {
        return failure.exitCode() == ExitCode.AWS
                ? BackupAccess.of(session).lostFiles().flatMap(LostBackupFiles::foundBy)
                : findLoss();
    }

    private String hint(LostBackupFiles loss, Optional<RestoreExecutor.Request> request) {
        if (request.isPresent() && !(request.get().wantsLatest() && loss.wasBetterThan(Optional.empty()))) {
            return loss.toString();
        }
        Instant time = request.map(it -> loss.asOfFor(it.call(), true)).orElse(loss.since());
        return Fix.of(loss.toString()).then(toRead(time)).toString();
    }

    private Fix toRead(Instant time) {
        Invocation invocation = session.invocation();
        return Fix.of(
                "read the backup as it was before",
                invocation.repeatedWith(invocation.arguments(), "--as-of", time.toString()));
    }

    /** Warns if the search could not run. It is silent about a role that may never search, which doctor reports. */
    private Optional<LostBackupFiles> findLoss() {
        Invocation invocation = session.invocation();
        BackupAccess access = BackupAccess.of(session);
        // A second search could fail, and leave a refusal with advice that loses data.
        if (access.lostFiles().isPresent()) {
            return access.lostFiles().flatMap(LostBackupFiles::foundBy);
        }
        // The argument of history and undo is a key.
        Optional<URI> url = invocation
                .value(BackupAccess.FROM)
                .or(() -> invocation.command().usage().options().contains(RestoreSourceOptions.AT)
                        ? invocation.argument().flatMap(SnapshotLocations::parseArgument)
                        : Optional.empty());
        Optional<SnapshotRepository> own = ClusterAccess.of(session).lastSeen().flatMap(access::snapshots);
        Optional<CheckResult<LostBackupFiles>> search = new LostFileSearch(access::store, url, own).run();
        if (search.isPresent() && search.get() instanceof CheckResult.CouldNotRun<LostBackupFiles> unknown) {
            session.terminal().errors().println(LostBackupFiles.CANNOT_CHECK + unknown.cause());
        }
        return search.flatMap(LostBackupFiles::foundBy);
    }
}
