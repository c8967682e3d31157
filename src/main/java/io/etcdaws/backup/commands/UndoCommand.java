package io.etcdaws.backup.commands;

import io.etcdaws.backup.changes.RevisionFinder;
import io.etcdaws.backup.ports.BackupAccess;
import io.etcdaws.backup.rules.undo.Selection;
import io.etcdaws.backup.undo.ClusterBackup;
import io.etcdaws.backup.undo.Difference;
import io.etcdaws.backup.undo.Undo;
import io.etcdaws.platform.CommandFailed;
import io.etcdaws.platform.ExitCode;
import io.etcdaws.platform.cli.Change;
import io.etcdaws.platform.cli.Invocation;
import io.etcdaws.platform.cli.LastWords;
import io.etcdaws.platform.cli.Misuse;
import io.etcdaws.platform.cli.Option;
import io.etcdaws.platform.cli.Options;
import io.etcdaws.platform.cli.Report;
import io.etcdaws.platform.cli.Session;
import io.etcdaws.platform.cli.Usage;
import io.etcdaws.platform.config.TypedRevision;
import io.etcdaws.platform.config.TypedTime;
import io.etcdaws.platform.etcd.EtcdException;
import io.etcdaws.platform.etcd.client.KeySpace;
import io.etcdaws.platform.etcd.credentials.CredentialsException;
import java.io.IOException;
import java.time.Instant;
import java.util.Optional;

/** Puts keys back as they were, in the running cluster. */
public final class UndoCommand implements Change<UndoCommand.Plan> {

    private static final Option<TypedTime> AT = Option.of(
            "--at",
            "TIME",
            TypedTime::parse,
            "As they were at this time, such as 2026-12-17T12:00:00Z or '10 minutes ago'.");

    private static final Option<Long> REVISION = Option.of(
            "--revision",
            "N",
            TypedRevision::parse,
            "As they were at this revision: one less than that of the mistake.");

    private static final Option<Boolean> DELETE_NEW =
            Option.flag("--delete-new", "Also delete the keys that were created since.");
    private static final Option<Boolean> YES = Option.flag("--yes", "Do not ask for confirmation.");

    record Plan(UndoReport report, KeySpace etcd) {}

    @Override
    public Usage usage() {
        return Usage.of("undo", "Put keys back as they were, in the running cluster. It shows the difference first.")
                .withDetails(
                        "It reads etcd's own history, or the backup if that was compacted. It leaves keys with a lease alone, and never"
                                + " overwrites a key that somebody changes meanwhile. If it is interrupted, run it again.")
                .withArgument("KEY", KeyOptions.KEY)
                .withOptions(
                        KeyOptions.PREFIX,
                        KeyOptions.EXCEPT,
                        AT,
                        REVISION,
                        DELETE_NEW,
                        KeyOptions.VALUES,
                        YES,
                        BackupAccess.AS_OF,
                        Options.CONFIG,
                        Options.TIMEOUT)
                .withExample(
                        "undo --prefix /config/ --at '10 minutes ago' --dry-run",
                        "Show how these keys differ from then.")
                .withExample(
                        "undo /config/color --revision 4710",
                        "Take back what happened to one key from revision 4711 on.");
    }

    @Override
    public Plan plan(Session session) throws CommandFailed, IOException, CredentialsException, Misuse {
        return new AsOfAdvice(session).around(UndoCommand::compare);
    }

    private static Plan compare(Session session) throws CommandFailed, CredentialsException, IOException, Misuse {
        Invocation invocation = session.invocation();
        Selection selection = KeyOptions.selection(invocation);
        if (invocation.has(AT) == invocation.has(REVISION)) {
            throw new Misuse("name the moment with either --at or --revision; etcd-aws history shows both");
        }
        Optional<Instant> time = invocation.value(AT).map(TypedTime::instant);
        if (time.filter(Instant.now()::isBefore).isPresent()) {
            throw new Misuse("--at: " + time.get() + " is in the future");
        }
        invocation.value(AT).flatMap(TypedTime::explanation).ifPresent(it -> session.say("--at " + it));
        KeySources sources = KeySources.open(session);
        KeySpace etcd = sources.requireEtcd();
        Instant now = Instant.now();
        long present = etcd.revision();
        long revision = time.isPresent()
                ? requireBackup(sources)
                        .revisionAt(time.get(), now, present, RevisionFinder.FOR_THE_RECORDER, session::say)
                : invocation.value(REVISION).orElseThrow();
        if (time.isEmpty() && revision > present) {
            throw new Misuse("--revision: etcd is only at revision " + present);
        }
        Difference.Request request = new Difference.Request(
                selection, revision, invocation.has(DELETE_NEW), invocation.has(KeyOptions.VALUES));
        Difference difference = Difference.find(request, etcd, sources.backup(), sources.scratch(), session::say);
        return new Plan(new UndoReport(difference, present), etcd);
    }

    private static ClusterBackup requireBackup(KeySources sources) throws CommandFailed {
        return sources.backup()
                .orElseThrow(() -> new CommandFailed(
                        ExitCode.CONFIGURATION,
                        "--at requires recorded changes, because etcd knows no times, but " + ClusterBackup.NO_LOCATION
                                + ". Find the revision with etcd-aws history, and use --revision"));
    }

    @Override
    public Report describe(Plan plan) {
        return plan.report().ofPlan();
    }

    @Override
    public Report apply(Plan plan, Session session) throws CommandFailed {
        Difference difference = plan.report().difference();
        Undo undo = new Undo(plan.etcd(), session::say);
        session.say(describe(plan).text().stripTrailing());
        if (difference.writeCount() == 0) {
            return plan.report().ofResult(undo);
        }
        if (!session.invocation().has(YES)
                && !session.confirm("Change " + UndoReport.keys(difference.writeCount()) + "?")) {
            throw new CommandFailed(ExitCode.REFUSED, "not confirmed; nothing was changed");
        }
        LastWords lastWords = new LastWords(session, plan.report().ofSignal());
        try {
            undo.apply(difference);
            return plan.report().ofResult(undo);
        } catch (EtcdException e) {
            return plan.report().ofInterruption(undo, ExitCode.ETCD_REFUSED, e);
        } catch (IOException e) {
            return plan.report().ofInterruption(undo, ExitCode.of(e), e);
        } finally {
            lastWords.withdraw();
        }
    }
}
