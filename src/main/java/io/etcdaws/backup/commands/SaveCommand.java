package io.etcdaws.backup.commands;

import io.etcdaws.backup.V2KeyDetector;
import io.etcdaws.backup.ports.BackupAccess;
import io.etcdaws.backup.ports.DifferingDataGuard;
import io.etcdaws.backup.rules.SnapshotName;
import io.etcdaws.backup.rules.SnapshotProvenance;
import io.etcdaws.backup.rules.SnapshotSchedule;
import io.etcdaws.backup.snapshot.ExpirationRuleFinder;
import io.etcdaws.backup.snapshot.HistoryKeeper;
import io.etcdaws.backup.snapshot.OnDemandSnapshotSaver;
import io.etcdaws.backup.snapshot.Snapshot;
import io.etcdaws.backup.snapshot.SnapshotConfirmer;
import io.etcdaws.backup.snapshot.SnapshotRepository;
import io.etcdaws.backup.snapshot.SnapshotWriter;
import io.etcdaws.membership.ClusterAccess;
import io.etcdaws.model.Observation;
import io.etcdaws.model.advice.EtcdAwsCommand;
import io.etcdaws.model.advice.Fix;
import io.etcdaws.model.advice.Problem;
import io.etcdaws.model.etcd.SnapshotId;
import io.etcdaws.platform.CommandFailedException;
import io.etcdaws.platform.ExitCode;
import io.etcdaws.platform.cli.CommandReport;
import io.etcdaws.platform.cli.CommandSession;
import io.etcdaws.platform.cli.CommandUsage;
import io.etcdaws.platform.cli.CommonOptions;
import io.etcdaws.platform.cli.MutatingCommand;
import io.etcdaws.platform.cli.Option;
import io.etcdaws.platform.cli.UsageException;
import io.etcdaws.platform.config.SnapshotLocations;
import io.etcdaws.platform.etcd.EtcdException;
import io.etcdaws.platform.etcd.MemberSnapshot;
import io.etcdaws.platform.etcd.client.ChangeSource;
import io.etcdaws.platform.etcd.client.HttpEtcdClient;
import io.etcdaws.platform.etcd.credentials.CredentialsException;
import io.etcdaws.platform.files.FileErrors;
import io.etcdaws.platform.files.NewFileCheck;
import io.etcdaws.platform.os.ProcessUser;
import io.etcdaws.platform.os.Retry;
import java.io.IOException;
import java.net.URI;
import java.nio.file.AccessDeniedException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Saves a snapshot of this node's etcd. */
public final class SaveCommand implements MutatingCommand<SaveCommand.Plan> {
    private static final Option<Boolean> IF_UPGRADING = Option.flag(
            "--if-upgrading", "Save only during an upgrade, when this node runs a newer etcd than another member.");

    private static final Option<SnapshotName> NAME = Option.of(
            "--name",
            "NAME",
            SnapshotName::new,
            "Name the snapshot, and keep it until snapshot delete. Commands take the name in place of its id.");

    /** An election, or a stall of the member, usually ends within this time. */
    private static final Duration FOR_A_QUORUM = Duration.ofSeconds(5);

    sealed interface Plan {}

    private sealed interface Saving extends Plan {
        Observation seen();
    }

    private record Skip() implements Plan {}

    private record ToFile(Path file, Observation seen) implements Saving {}

    private record ToStore(URI location, Observation seen, boolean agrees) implements Saving {}

    private record SavedFile(boolean saved, String file, long revision) {}

    @Override
    public CommandUsage usage() {
        return CommandUsage.of("snapshot save", "Save a snapshot of this node's etcd now.")
                .withDetails(
                        "Exit code 0 means that a snapshot has all earlier writes. A member without quorum still saves its data, but the command then exits with 7.")
                .withArgument(
                        "FILE|URL",
                        "A new file, or another location such as s3://bucket/prefix. Default: snapshot.location.")
                .withOptions(NAME, IF_UPGRADING, CommonOptions.CONFIG, CommonOptions.TIMEOUT)
                .withExample("snapshot save", "Save to the configured location.")
                .withExample("snapshot save --name before-migration", "Save a snapshot that no pruning deletes.")
                .withExample("snapshot save /var/tmp/etcd.db", "Save a file that etcdutl can restore.");
    }

    @Override
    public Plan plan(CommandSession session)
            throws CommandFailedException, IOException, UsageException, CredentialsException {
        Optional<String> target = session.invocation().argument();
        Optional<URI> location = target.flatMap(SnapshotLocations::parseArgument);
        Optional<String> file = location.isEmpty() ? target : Optional.empty();
        if (file.filter(text -> text.isBlank() || text.equals("-") || SnapshotLocations.isUrl(text))
                .isPresent()) {
            throw new UsageException(
                    "cannot save to '" + file.get() + "': name a new file, " + SnapshotLocations.ALLOWED);
        }
        Optional<SnapshotName> name = session.invocation().value(NAME);
        if (name.isPresent() && file.isPresent()) {
            throw new UsageException("--name is for a snapshot in a location, and a file has its name already");
        }
        ClusterAccess cluster = ClusterAccess.of(session);
        if (session.invocation().has(IF_UPGRADING) && !SnapshotSchedule.mayBeUpgrading(cluster.observe())) {
            return new Skip();
        }
        if (file.isPresent()) {
            return new ToFile(NewFileCheck.require(Path.of(file.get())), cluster.observe());
        }
        URI store =
                location.isPresent() ? location.get() : BackupAccess.of(session).location();
        Observation seen = cluster.observe();
        if (name.isPresent()) {
            requireUnused(name.get(), BackupAccess.of(session).present(store, seen));
        }
        return new ToStore(store, seen, DifferingDataGuard.compare(seen, cluster));
    }

    private static void requireUnused(SnapshotName name, SnapshotRepository snapshots)
            throws IOException, CommandFailedException {
        List<SnapshotId> ids = snapshots.names().withName(name);
        if (!ids.isEmpty()) {
            throw new CommandFailedException(
                    ExitCode.CONFIGURATION,
                    "snapshot " + ids.getFirst() + " has the name " + name
                            + " already. Nothing was saved. Choose another name");
        }
    }

    @Override
    public CommandReport describe(Plan plan) {
        return switch (plan) {
            case ToFile(Path file, Observation seen) ->
                wouldSave(file.toAbsolutePath().toString(), seen);
            case ToStore(URI location, Observation seen, var _) -> wouldSave(location.toString(), seen);
            case Skip() ->
                CommandReport.of("no snapshot is needed: no other member has an older etcd", Map.of("saved", false));
        };
    }

    private static CommandReport wouldSave(String target, Observation seen) {
        String member = seen.self().id().toString();
        return CommandReport.of(
                "would save a snapshot of the etcd on " + member + " to " + target,
                Map.of("from", member, "to", target));
    }

    @Override
    public CommandReport apply(Plan plan, CommandSession session) throws IOException, CredentialsException {
        return session.progress("Saving the snapshot").during(() -> switch (plan) {
            case Saving saving -> carryOut(saving, session);
            case Skip() -> describe(plan);
        });
    }

    private static CommandReport carryOut(Saving plan, CommandSession session)
            throws IOException, CredentialsException {
        boolean isUpToDate = catchUp(plan.seen(), ClusterAccess.of(session));
        CommandReport report = switch (plan) {
            case ToFile file -> save(file, ClusterAccess.of(session));
            case ToStore store -> save(store, session);
        };
        CommandReport saved = V2KeyDetector.addTo(report, session, plan.seen());
        return isUpToDate
                ? saved
                : saved.failing(
                        ExitCode.REFUSED,
                        new Problem(
                                "the snapshot is saved, but it may lack writes that other members have, because this member does not reach a quorum",
                                Fix.of(
                                        "save another one on a healthy member. To find one, run",
                                        EtcdAwsCommand.STATUS)));
    }

    /** Reads through a quorum, after which the member has all writes that were acknowledged before. Returns false if that fails. */
    private static boolean catchUp(Observation seen, ClusterAccess cluster) throws CredentialsException {
        ChangeSource member =
                cluster.client().changesOf(cluster.endpoint(seen.self().address()));
        try {
            Retry.within(FOR_A_QUORUM, Duration.ofMillis(500))
                    .call(
                            member::confirmed,
                            failure -> failure instanceof EtcdException it
                                    && it.kind() != EtcdException.Kind.CONNECTION_REFUSED);
            return true;
        } catch (EtcdException _) {
            return false; // The data of a member without quorum may be the only copy, so it is still saved.
        }
    }

    private static CommandReport save(ToFile plan, ClusterAccess cluster) throws IOException, CredentialsException {
        Path file = plan.file();
        try (MemberSnapshot member = cluster.snapshot(plan.seen().self().address())) {
            SnapshotWriter.saveFile(member, file);
            return CommandReport.of(
                    "saved " + file + ": revision " + member.revision() + " at least",
                    new SavedFile(true, file.toAbsolutePath().toString(), member.revision()));
        } catch (AccessDeniedException e) {
            throw new IOException(
                    "cannot write " + file.toAbsolutePath() + ": the user " + ProcessUser.name()
                            + " has no permission. Choose another directory, such as /var/tmp",
                    e);
        }
    }

    private static CommandReport save(ToStore plan, CommandSession session) throws IOException, CredentialsException {
        SnapshotRepository snapshots = BackupAccess.of(session).present(plan.location(), plan.seen());
        Instant now = snapshots.now();
        SnapshotProvenance provenance = SnapshotProvenance.agreed(plan.agrees() ? Optional.of(now) : Optional.empty());
        ClusterAccess cluster = ClusterAccess.of(session);
        HttpEtcdClient client = cluster.client();
        new HistoryKeeper(snapshots, plan.seen(), address -> client.changesOf(cluster.endpoint(address)))
                .checkBeforeSnapshot();
        Snapshot saved = OnDemandSnapshotSaver.saveAll(
                snapshots.writer().from(provenance, SnapshotConfirmer.asking(cluster.comparer(), plan.seen())),
                () -> cluster.snapshot(plan.seen().self().address()));
        List<SnapshotName> names = session.invocation().value(NAME).stream().toList();
        for (SnapshotName name : names) {
            snapshots.names().add(name, saved.id());
        }
        ListedSnapshot listed = new ListedSnapshot(saved, names, Optional.empty());
        CommandReport report =
                CommandReport.of("saved " + listed.line(), Map.of("saved", true, "snapshot", listed.json()));
        return names.isEmpty() ? report : requireKept(saved, snapshots, report);
    }

    /** A name promises that the snapshot stays. */
    private static CommandReport requireKept(Snapshot saved, SnapshotRepository snapshots, CommandReport report) {
        try {
            return new ExpirationRuleFinder(snapshots)
                    .ofSnapshot(saved.point())
                    .map(rule -> report.failing(ExitCode.REFUSED, rule.problem().after("the snapshot is saved, but ")))
                    .orElse(report);
        } catch (IOException e) {
            return report.failing(
                    ExitCode.of(e),
                    FileErrors.problem(e)
                            .after(
                                    "the snapshot is saved, but etcd-aws cannot tell whether a lifecycle rule deletes it: "));
        }
    }
}
