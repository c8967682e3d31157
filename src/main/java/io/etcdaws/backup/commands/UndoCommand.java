package io.etcdaws.backup.commands;

import io.etcdaws.backup.changes.RevisionAtTimeFinder;
import io.etcdaws.backup.namespace.NamespaceDifference;
import io.etcdaws.backup.ports.BackupAccess;
import io.etcdaws.backup.restore.commands.LostFilesAdvice;
import io.etcdaws.backup.rules.TimeProof;
import io.etcdaws.backup.rules.undo.KeySelection;
import io.etcdaws.backup.rules.undo.KeySet;
import io.etcdaws.backup.rules.undo.NamespaceKeys;
import io.etcdaws.backup.rules.undo.UndoCommandLine;
import io.etcdaws.backup.undo.CurrentClusterBackup;
import io.etcdaws.backup.undo.KeyDifference;
import io.etcdaws.backup.undo.KeysAtRevision;
import io.etcdaws.platform.CommandFailedException;
import io.etcdaws.platform.ExitCode;
import io.etcdaws.platform.cli.CommandReport;
import io.etcdaws.platform.cli.CommandSession;
import io.etcdaws.platform.cli.CommandUsage;
import io.etcdaws.platform.cli.CommonOptions;
import io.etcdaws.platform.cli.InterruptionAdvice;
import io.etcdaws.platform.cli.MutatingCommand;
import io.etcdaws.platform.cli.Option;
import io.etcdaws.platform.cli.ParsedCommandLine;
import io.etcdaws.platform.cli.Progress;
import io.etcdaws.platform.cli.UsageException;
import io.etcdaws.platform.config.UserRevisionParser;
import io.etcdaws.platform.config.UserTime;
import io.etcdaws.platform.etcd.client.KeySpace;
import io.etcdaws.platform.etcd.credentials.CredentialsException;
import io.etcdaws.platform.os.Threads;
import java.io.IOException;
import java.time.Instant;
import java.util.Optional;

/** Puts keys back as they were, in the running cluster. */
public final class UndoCommand implements MutatingCommand<UndoPlan> {

    private static final Option<UserTime> AT = Option.of(
            "--at",
            "TIME",
            UserTime::parse,
            "As they were at this time, such as 2026-12-17T12:00:00Z or '10 minutes ago'.");

    private static final Option<Long> REVISION = Option.of(
            "--revision",
            "N",
            UserRevisionParser::parse,
            "As they were at this revision: one less than that of the mistake.");

    private static final Option<Boolean> DELETE_NEW = Option.flag(
                    "--delete-new", "Also delete the keys that were created since.")
            .asConsent();
    private static final Option<Boolean> YES =
            Option.flag("--yes", "Do not ask for confirmation.").asConsent();

    @Override
    public CommandUsage usage() {
        return CommandUsage.of(
                        "undo", "Put keys back as they were, in the running cluster. It shows the difference first.")
                .withDetails(
                        "It reads etcd's own history, or the backup if that was compacted. It leaves keys with a lease alone, and never"
                                + " overwrites a key that somebody changes meanwhile. If it is interrupted, run it again."
                                + " With --namespace, it brings back deleted objects while the controllers run, and checks that they stay.")
                .withArgument("KEY", KeySelectionOptions.KEY)
                .withOptions(
                        KeySelectionOptions.PREFIX,
                        KeySelectionOptions.EXCEPT,
                        KeySelectionOptions.NAMESPACE,
                        AT,
                        REVISION,
                        DELETE_NEW,
                        KeySelectionOptions.VALUES,
                        YES,
                        BackupAccess.AS_OF,
                        CommonOptions.CONFIG,
                        CommonOptions.TIMEOUT)
                .withExample(
                        "undo --prefix /config/ --at '10 minutes ago' --dry-run",
                        "Show how these keys differ from then.")
                .withExample(
                        "undo /config/color --revision 4710",
                        "Take back what happened to one key from revision 4711 on.")
                .withExample(
                        "undo --namespace shop", "Bring back a namespace as it was just before its deletion began.");
    }

    @Override
    public void check(ParsedCommandLine parsedCommandLine) throws UsageException {
        boolean isNamespace = switch (KeySelectionOptions.keys(parsedCommandLine)) {
            case NamespaceKeys _ -> true;
            case KeySelection _ -> false;
        };
        if (isNamespace && (parsedCommandLine.has(DELETE_NEW) || parsedCommandLine.has(KeySelectionOptions.VALUES))) {
            throw new UsageException(
                    "--namespace deletes nothing and shows no values, so it takes neither --delete-new nor --values");
        }
        if (parsedCommandLine.has(AT) == parsedCommandLine.has(REVISION)
                && (parsedCommandLine.has(AT) || !isNamespace)) {
            throw new UsageException("name the moment with either --at or --revision. The command history shows both");
        }
    }

    @Override
    public UndoPlan plan(CommandSession session)
            throws CommandFailedException, IOException, CredentialsException, UsageException {
        return new LostFilesAdvice(session).around(UndoCommand::compare);
    }

    private static UndoPlan compare(CommandSession session)
            throws CommandFailedException, CredentialsException, IOException, UsageException {
        ParsedCommandLine parsedCommandLine = session.invocation();
        KeySet keys = KeySelectionOptions.keys(parsedCommandLine);
        Optional<Instant> time = parsedCommandLine.value(AT).map(UserTime::instant);
        if (time.filter(Threads.wallClock()::isBefore).isPresent()) {
            throw new UsageException("--at: " + time.get() + " is in the future");
        }
        parsedCommandLine.value(AT).flatMap(UserTime::explanation).ifPresent(it -> session.say("--at " + it));
        KeyHistorySources sources = KeyHistorySources.open(session);
        KeySpace etcd = sources.requireEtcd();
        Instant now = Threads.wallClock();
        long present = etcd.revision();
        if (time.isEmpty()) {
            Optional<Long> revision = parsedCommandLine.value(REVISION);
            if (revision.orElse(present) > present) {
                throw new UsageException("--revision: etcd is only at revision " + present);
            }
            return compareWith(revision, present, sources, session);
        }
        TimeProof proof = requireBackup(sources)
                .revisionAt(time.get(), now, present, RevisionAtTimeFinder.FOR_THE_RECORDER, session::say);
        return new UndoPlanForTime(
                compareWith(Optional.of(proof.revision()), present, sources, session),
                proof,
                new UndoCommandLine(
                        keys,
                        Optional.of(proof.including()),
                        parsedCommandLine.has(DELETE_NEW),
                        parsedCommandLine.has(CommonOptions.DRY_RUN)));
    }

    /** Without a revision, a namespace is compared with its state before its deletion. */
    private static UndoPlan compareWith(
            Optional<Long> revision, long present, KeyHistorySources sources, CommandSession session)
            throws CommandFailedException, CredentialsException, IOException, UsageException {
        ParsedCommandLine parsedCommandLine = session.invocation();
        KeySet keys = KeySelectionOptions.keys(parsedCommandLine);
        KeySpace etcd = sources.requireEtcd();

        return switch (keys) {
            case NamespaceKeys namespace -> {
                KeysAtRevision.Reader reader =
                        new KeysAtRevision.Reader(etcd, sources.backup(), namespace, sources.scratch(), session::say);
                yield new NamespaceUndoPlan(NamespaceDifference.find(namespace, revision, reader), etcd);
            }
            case KeySelection selection -> {
                KeyDifference.Request request = new KeyDifference.Request(
                        selection,
                        revision.orElseThrow(),
                        parsedCommandLine.has(DELETE_NEW),
                        parsedCommandLine.has(KeySelectionOptions.VALUES));
                KeyDifference difference =
                        KeyDifference.find(request, etcd, sources.backup(), sources.scratch(), session::say);
                yield new KeysUndoPlan(new UndoReport(difference, present), etcd);
            }
        };
    }

    private static CurrentClusterBackup requireBackup(KeyHistorySources sources) throws CommandFailedException {
        return sources.backup()
                .orElseThrow(() -> new CommandFailedException(
                        ExitCode.CONFIGURATION,
                        "--at requires recorded changes, because etcd knows no times, but "
                                + CurrentClusterBackup.NO_LOCATION
                                + ". Find the revision with the command history, and use --revision"));
    }

    @Override
    public CommandReport describe(UndoPlan plan) {
        return plan.describe();
    }

    @Override
    public CommandReport apply(UndoPlan plan, CommandSession session) throws CommandFailedException {
        session.say(plan.describe().text().stripTrailing());
        Optional<String> question = plan.question();
        if (question.isPresent() && !session.invocation().has(YES) && !session.confirm(question.get())) {
            throw new CommandFailedException(ExitCode.REFUSED, "not confirmed; nothing was changed");
        }
        InterruptionAdvice interruptionAdvice = new InterruptionAdvice(session, plan::lastWords);
        Progress progress = session.progress("Putting the keys back");
        try {
            return plan.apply(session::say);
        } finally {
            progress.end();
            interruptionAdvice.withdraw();
        }
    }
}
