package io.etcdaws.backup.restore.commands;

import io.etcdaws.backup.ports.BackupAccess;
import io.etcdaws.backup.restore.RestoreExecutor;
import io.etcdaws.backup.restore.RestoreRefusedException;
import io.etcdaws.backup.restore.rules.LostBackupFiles;
import io.etcdaws.backup.restore.rules.RestoreCandidate;
import io.etcdaws.backup.rules.DataStateVersion;
import io.etcdaws.backup.snapshot.LostFileSearch;
import io.etcdaws.backup.snapshot.SnapshotRepository;
import io.etcdaws.membership.ClusterAccess;
import io.etcdaws.model.advice.Fix;
import io.etcdaws.model.check.SafetyCheckResult;
import io.etcdaws.platform.CommandFailedException;
import io.etcdaws.platform.ExitCode;
import io.etcdaws.platform.cli.CommandSession;
import io.etcdaws.platform.cli.ParsedCommandLine;
import io.etcdaws.platform.cli.Progress;
import io.etcdaws.platform.cli.UsageException;
import io.etcdaws.platform.config.SnapshotLocations;
import io.etcdaws.platform.config.UserTime;
import io.etcdaws.platform.etcd.credentials.CredentialsException;
import io.etcdaws.platform.files.FileErrors;
import io.etcdaws.platform.os.Threads;
import java.io.IOException;
import java.io.PrintStream;
import java.net.URI;
import java.time.Instant;
import java.util.Optional;

/** Tells the operator about {@code --as-of}: what it does if it is given, and otherwise that the backup has lost files. */
public record LostFilesAdvice(CommandSession session) {

    public interface Reading<T> {
        T run(CommandSession session) throws CommandFailedException, IOException, CredentialsException, UsageException;
    }

    public <T> T around(Reading<T> reading)
            throws CommandFailedException, IOException, CredentialsException, UsageException {
        return around(reading, Optional.empty());
    }

    /** Also speaks after a success, because a backup that has lost its newest files looks whole. A restore or an export gives its request. */
    <T> T around(Reading<T> reading, Optional<RestoreExecutor.Invocation> invocation)
            throws CommandFailedException, IOException, CredentialsException, UsageException {
        Progress progress = session.progress("Reading the backup");
        try {
            return read(reading, invocation);
        } finally {
            progress.end();
        }
    }

    private <T> T read(Reading<T> reading, Optional<RestoreExecutor.Invocation> invocation)
            throws CommandFailedException, IOException, CredentialsException, UsageException {
        Optional<UserTime> time = session.invocation().value(BackupAccess.AS_OF);
        if (time.isPresent()) {
            explain(time.get());
            return reading.run(session);
        }
        try {
            T result = reading.run(session);
            findLoss()
                    .map(loss -> hint(loss, invocation))
                    .ifPresent(session.terminal().errors()::println);
            return result;
        } catch (CommandFailedException e) {
            throw withHint(e, invocation);
        } catch (IOException e) {
            throw withHint(new CommandFailedException(ExitCode.of(e), FileErrors.problem(e)), invocation);
        }
    }

    private void explain(UserTime time) throws UsageException {
        if (time.instant().isAfter(Threads.wallClock())) {
            throw new UsageException("--as-of: " + time.instant() + " is in the future");
        }
        PrintStream errors = session.terminal().errors();
        time.explanation().ifPresent(it -> errors.println("--as-of " + it));
        errors.println("Reading the backup as it was. Also add --as-of " + time.instant()
                + " to any command that is suggested below without it");
    }

    private CommandFailedException withHint(
            CommandFailedException failure, Optional<RestoreExecutor.Invocation> invocation) {
        Optional<LostBackupFiles> loss = lossBehind(failure);
        Optional<DataStateVersion> offered = failure instanceof RestoreRefusedException it
                ? it.offered().map(RestoreCandidate::version)
                : Optional.empty();
        return loss.map(it -> invocation.isPresent()
                        ? it.addedTo(
                                failure.problem(),
                                offered,
                                invocation.get().request(),
                                invocation.get().wantsLatest())
                        : failure.problem().and(it.toString()).then(toRead(it.since())))
                .map(problem -> failure instanceof RestoreRefusedException refused
                        ? new RestoreRefusedException(
                                failure.exitCode(), refused.refusal().toldAs(problem))
                        : new CommandFailedException(failure.exitCode(), problem))
                .orElse(failure);
    }

    private Optional<LostBackupFiles> lossBehind(CommandFailedException failure) {
        return failure.exitCode() == ExitCode.AWS
                ? BackupAccess.of(session).lostFiles().flatMap(LostBackupFiles::foundBy)
                : findLoss();
    }

    private String hint(LostBackupFiles loss, Optional<RestoreExecutor.Invocation> invocation) {
        if (invocation.isPresent() && !(invocation.get().wantsLatest() && loss.wasBetterThan(Optional.empty()))) {
            return loss.toString();
        }
        Instant time = invocation.map(it -> loss.asOfFor(it.request(), true)).orElse(loss.since());
        return Fix.of(loss.toString()).then(toRead(time)).toString();
    }

    private Fix toRead(Instant time) {
        ParsedCommandLine parsedCommandLine = session.invocation();
        return Fix.of(
                "read the backup as it was before",
                parsedCommandLine.repeatedWith(parsedCommandLine.arguments(), "--as-of", time.toString()));
    }

    /** Warns if the search could not run. It is silent about a role that may never search, which doctor reports. */
    private Optional<LostBackupFiles> findLoss() {
        ParsedCommandLine parsedCommandLine = session.invocation();
        BackupAccess access = BackupAccess.of(session);
        // A second search could fail, and leave a refusal with advice that loses data.
        if (access.lostFiles().isPresent()) {
            return access.lostFiles().flatMap(LostBackupFiles::foundBy);
        }
        // The argument of history and undo is a key.
        Optional<URI> url = parsedCommandLine
                .value(BackupAccess.FROM)
                .or(() -> parsedCommandLine.command().usage().options().contains(RestoreSourceOptions.AT)
                        ? parsedCommandLine.argument().flatMap(SnapshotLocations::parseArgument)
                        : Optional.empty());
        Optional<SnapshotRepository> own = ClusterAccess.of(session).lastSeen().flatMap(access::snapshots);
        Optional<SafetyCheckResult<LostBackupFiles>> search = url.map(access::lostFileSearchAt)
                .or(() -> own.map(it -> LostFileSearch.in(it.group())))
                .flatMap(LostFileSearch::run);
        if (search.isPresent() && search.get() instanceof SafetyCheckResult.CouldNotRun<LostBackupFiles> unknown) {
            session.terminal().errors().println(LostBackupFiles.CANNOT_CHECK + unknown.cause());
        }
        return search.flatMap(LostBackupFiles::foundBy);
    }
}
