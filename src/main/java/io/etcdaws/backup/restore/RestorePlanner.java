package io.etcdaws.backup.restore;

import io.etcdaws.backup.Backup;
import io.etcdaws.backup.ports.RestorePorts;
import io.etcdaws.backup.rules.DataVersion;
import io.etcdaws.backup.rules.restore.BackupLoss;
import io.etcdaws.backup.rules.restore.Candidate;
import io.etcdaws.backup.rules.restore.DataChoice;
import io.etcdaws.backup.rules.restore.Moment;
import io.etcdaws.backup.rules.restore.UsersChoice;
import io.etcdaws.backup.snapshot.LossSearch;
import io.etcdaws.backup.snapshot.Snapshot;
import io.etcdaws.backup.snapshot.Snapshots;
import io.etcdaws.model.Group;
import io.etcdaws.model.Observation;
import io.etcdaws.model.Policy;
import io.etcdaws.model.Shell;
import io.etcdaws.model.aws.InstanceId;
import io.etcdaws.model.etcd.SnapshotId;
import io.etcdaws.platform.CommandFailed;
import io.etcdaws.platform.ExitCode;
import io.etcdaws.platform.datadir.EtcdTool;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** Makes the plan of a new restore: finds the data, lets the rules choose, and tries it. Changes only its own workspace. */
record RestorePlanner(
        RestorePorts ports,
        EtcdTool tool,
        RestoredData data,
        Workspace workspace,
        Policy policy,
        Restore.Request request) {
    /**
     * The data that the rules have chosen.
     *
     * @param warnings why the recorded changes end early, and which users are lost, for the operator
     */
    record Chosen(Source source, DataChoice choice, DataInventory inventory, Adviser adviser, List<String> warnings) {}

    Chosen choose(Observation seen) throws CommandFailed, IOException {
        Optional<Backup> backup = ports.stores().snapshots(seen).map(Backup::new);
        Moment until = moment(backup, seen);
        if (request.isLatest() && request.trustsAnySnapshot()) {
            backup.ifPresent(it -> new ReplaySources(ports.operator(), workspace, it, until).recoverNewest());
        }
        DataInventory inventory = new DataInventory(ports, tool, data, workspace, backup, seen);
        boolean goesBack = DataChoice.goesBack(request.replace(), data.wentBack(request.data()), seen);
        DataChoice.Criteria criteria = request.criteria(until, goesBack);
        if (request.isLatest()) {
            inventory.addFirstChanges(until);
            inventory
                    .backupUpTo(until)
                    .filter(any -> !seen.clusters().serves())
                    .flatMap(it -> it.backup().absentChanges())
                    .ifPresent(ports.operator()::warn);
        }
        Optional<Source> replayed = inventory.addChanges(new DataChoice(criteria, inventory.known(), seen));
        DataChoice choice = new DataChoice(criteria, inventory.known(), seen);
        Adviser ofGroup = new Adviser(request, inventory.backupUpTo(until), Optional.of(choice));
        Optional<UsersChoice> latest = request.isLatest()
                ? Optional.of(UsersChoice.of(latest(choice, inventory, ofGroup), choice, inventory::usersVersion))
                : Optional.empty();
        FoundSource found = request.location().isPresent()
                ? given()
                : new FoundSource(
                        latest.isPresent()
                                ? inventory.find(latest.get().data().name()).orElseThrow()
                                : named(inventory, seen),
                        ofGroup);
        Source source = found.source();
        Optional<ReplaySources.After> changes = replayed.orElse(source).changes();
        if (changes.isEmpty() && until.revision().isPresent() && until.exact()) {
            refuse(choice.known().whyIncomplete().map(why -> "etcd-aws " + why + ". Nothing was changed"));
        }
        List<String> warnings = check(found, changes, choice);
        latest.ifPresent(it -> warnings.addAll(it.warnings()));
        return new Chosen(source, choice, inventory, found.adviser(), warnings);
    }

    /** A refusal names all losses, because its advice accepts them all. Returns the lines for the plan. */
    private List<String> check(FoundSource found, Optional<ReplaySources.After> changes, DataChoice choice)
            throws CommandFailed, IOException {
        Optional<String> objection = choice.objection(found.source().candidate());
        List<String> warnings = new ArrayList<>(found.warnings());
        try {
            if (changes.isPresent()) {
                warnings.addAll(new ReplayPlan(choice.criteria(), found.adviser()).check(changes.get()));
            }
        } catch (CommandFailed e) {
            throw objection.map(why -> AdvisedRefusal.after(why, e)).orElse(e);
        }
        if (objection.isPresent()) {
            throw found.adviser().objection(objection.get(), found.source().reached());
        }
        return warnings;
    }

    /** If most nodes do not answer, the data is only chosen for the advice. */
    private Chosen chooseIfMostAnswer(Observation seen) throws CommandFailed, IOException {
        Optional<String> silence = request.criteria(request.until(), false).whyNodesMayServe(seen);
        if (silence.isEmpty()) {
            return choose(seen);
        }
        if (!request.isLatest()) {
            throw new AdvisedRefusal(
                    ExitCode.REFUSED,
                    silence.get(),
                    "To restore although their data will be lost",
                    request.exactly().acceptingLoss());
        }
        Chosen chosen;
        try {
            chosen = choose(seen);
        } catch (CommandFailed e) {
            throw AdvisedRefusal.after(silence.get(), e);
        }
        throw chosen.adviser().objection(silence.get(), chosen.source().reached());
    }

    RestorePlan.Begin plan(Observation seen) throws CommandFailed, IOException {
        Chosen chosen = chooseIfMostAnswer(seen);
        Source source = chosen.source();
        DataChoice choice = chosen.choice();
        DataInventory inventory = chosen.inventory();
        Optional<String> outside = new OutsideSearch(ports, data, choice).check(source.candidate(), seen);
        if (outside.isPresent()) {
            throw chosen.adviser().objection(outside.get(), source.reached());
        }
        Preparation.Prepared prepared = prepare(chosen);
        List<String> lines = new ArrayList<>(List.of("Data to restore: " + prepared.data()));
        lines.addAll(prepared.findings());
        lines.addAll(chosen.warnings());
        lines.addAll(inventory.damaged());
        lines.addAll(notes(prepared.data()));
        lines.addAll(choice.warnings(prepared.data()));
        inventory
                .lastChangesAfter(prepared.data())
                .ifPresent(last -> lines.add(ReplayPlan.lost(chosen.adviser(), prepared.data(), last)));
        requireLatest(ports, request, new FoundSource(source, chosen.adviser()), Optional.of(seen));
        return new RestorePlan.Begin(prepared.data(), prepared.directory(), choice, lines);
    }

    /** Finds the moment in this group's history. {@link OtherLocation} does that for a URL. */
    private Moment moment(Optional<Backup> backup, Observation seen) throws CommandFailed, IOException {
        if (!request.isLatest() || request.until().isLatest()) {
            return Moment.LATEST;
        }
        return backup.isEmpty()
                ? request.until()
                : backup.get()
                        .resolve(
                                request.until(),
                                ports.machine().now(),
                                ports.peers().confirmed(seen),
                                ports.operator()::say);
    }

    /** Refuses to take older data for the latest if newer files were deleted, unless the operator agrees. */
    static void requireLatest(
            RestorePorts ports, Restore.Request request, FoundSource chosen, Optional<Observation> seen)
            throws CommandFailed {
        Candidate data = chosen.source().reached();
        if (!request.wantsLatest()
                || request.asOf().isPresent()
                || request.criteria(Moment.LATEST, false).mayReplayInDoubt(request.confirmed())) {
            return;
        }
        try {
            Optional<BackupLoss> loss = new LossSearch(
                            ports.stores()::store, request.location(), seen.flatMap(ports.stores()::snapshots))
                    .find()
                    .filter(it -> it.isBeyond(data.version()));
            if (loss.isPresent()) {
                throw chosen.adviser().objection("the newest files of the backup are lost", data);
            }
        } catch (IOException e) {
            // Roles of earlier releases may not list versions, and a restore must work with them, too.
            ports.operator().warn("Cannot check whether newer files of the backup were deleted: " + e.getMessage());
        }
    }

    private static void refuse(Optional<String> why) throws CommandFailed {
        if (why.isPresent()) {
            throw new CommandFailed(ExitCode.REFUSED, why.get());
        }
    }

    private Candidate latest(DataChoice choice, DataInventory inventory, Adviser adviser) throws CommandFailed {
        Optional<Candidate> latest = choice.latest();
        if (latest.isPresent()) {
            return latest.get();
        }
        Optional<String> unusable = choice.whyNoneIsUsable();
        if (unusable.isPresent()) {
            throw adviser.refusal(
                    inventory.storeFailure().map(ExitCode::of).orElse(ExitCode.REFUSED),
                    unusable.get(),
                    Optional.empty());
        }
        Moment until = choice.criteria().until();
        if (until.cluster().isPresent()) {
            throw new CommandFailed(
                    ExitCode.CONFIGURATION,
                    "cluster " + until.cluster().get()
                            + (until.time().isPresent()
                                    ? " served at that time, but none of its snapshots is that old"
                                    : " has no snapshot at or below revision "
                                            + until.revision().orElseThrow())
                            + ". See: etcd-aws snapshot list");
        }
        Optional<DataVersion> oldest = inventory.known().candidates().stream()
                .filter(it -> it.kind() == Candidate.Kind.SNAPSHOT)
                .map(Candidate::version)
                .min(Comparator.comparing(DataVersion::at));
        if (oldest.isPresent()) {
            throw new CommandFailed(
                    ExitCode.CONFIGURATION,
                    "no snapshot is that old: the oldest is from "
                            + oldest.get().at() + ", and has revision "
                            + oldest.get().revision());
        }
        String store = ports.stores()
                .snapshots(choice.seen())
                .map(it ->
                        it + " is empty or missing. Check that location, and that it is mounted if it is a directory")
                .orElse("snapshot.location is not set. Set it, or name a file");
        String damaged = inventory.damaged().stream().map(it -> ". " + it).collect(Collectors.joining());
        throw new CommandFailed(
                ExitCode.CONFIGURATION,
                "there is no data to restore: "
                        + (choice.criteria().goesBack() || !request.until().isLatest() ? "" : "no node has any, and ")
                        + store + damaged);
    }

    private Source named(DataInventory inventory, Observation seen) throws CommandFailed, IOException {
        String name = request.source();
        if (name.equals("-")) {
            return file();
        }
        Optional<Source> found = inventory.find(name);
        if (found.isPresent()) {
            refuse(found.get().candidate().whyOutOfReach());
            return found.get();
        }
        Path file = Path.of(name).toAbsolutePath();
        Optional<SnapshotId> id = SnapshotId.parse(name).filter(it -> !Files.exists(file));
        if (id.isPresent()) {
            return stored(id.get(), seen);
        }
        if (InstanceId.fromName(name).isPresent() && !Files.exists(file)) {
            throw new CommandFailed(ExitCode.CONFIGURATION, whyNoDataOn(new InstanceId(name), seen.group()));
        }
        return file();
    }

    /** Opens standard input, a URL or a file, which requires no group. */
    FoundSource given() throws CommandFailed, IOException {
        return request.location().isPresent()
                ? new OtherLocation(ports, workspace, request.location().get(), request).find()
                : FoundSource.alone(file(), request);
    }

    private Source file() throws CommandFailed, IOException {
        String name = request.source();
        if (name.equals("-")) {
            return Source.file("standard input", ports.machine().now(), ports.operator()::standardInput);
        }

        Path file = Path.of(name).toAbsolutePath();
        requireReadable(file);
        return Source.file(name, Files.getLastModifiedTime(file).toInstant(), () -> Files.newInputStream(file));
    }

    private static String whyNoDataOn(InstanceId id, Group group) {
        String other = ". To see the newest data that exists, run: etcd-aws snapshot restore latest --dry-run";
        return group.find(id)
                .map(instance -> instance.state().terminal()
                        ? id + " is terminated" + other
                        : "no etcd with data answers on " + id
                                + ". Start it there, also if it hangs: systemctl restart etcd")
                .orElse(id + " is not an instance of group " + group.name() + other);
    }

    /** A store may hand out a snapshot although it cannot list them. Otherwise this tells why it does not. */
    private Source stored(SnapshotId id, Observation seen) throws IOException, CommandFailed {
        Optional<Snapshots> snapshots = ports.stores().snapshots(seen);
        Optional<Snapshot> found =
                snapshots.isEmpty() ? Optional.empty() : snapshots.get().find(id);
        return found.map(snapshot -> Source.stored(snapshot, snapshots.orElseThrow()))
                .orElseThrow(() -> new CommandFailed(
                        ExitCode.CONFIGURATION, "there is no snapshot " + id + "; see etcd-aws snapshot list"));
    }

    private void requireReadable(Path file) throws CommandFailed {
        if (Files.isDirectory(file)) {
            throw new CommandFailed(
                    ExitCode.CONFIGURATION,
                    file + " is a directory. Name a snapshot in it, or the file member/snap/db of a data directory."
                            + " For the snapshot.location of another group, name " + file.toUri());
        }
        if (Files.notExists(file)) {
            throw new CommandFailed(
                    ExitCode.CONFIGURATION, "there is no file " + file + "; see also etcd-aws snapshot list");
        }
        if (!Files.isReadable(file)) {
            throw new CommandFailed(
                    ExitCode.CONFIGURATION,
                    "user " + System.getProperty("user.name") + " cannot read " + file
                            + ". If the file exists, run: etcd-aws snapshot restore --yes"
                            + (request.replace() ? " --replace" : "") + " - <"
                            + Shell.quote(file.toString()));
        }
    }

    /** If the data cannot be used, the failure offers the next best. */
    private Preparation.Prepared prepare(Chosen chosen) throws CommandFailed {
        DataChoice choice = chosen.choice();
        try {
            return new Preparation(ports, tool, workspace, policy, new ReplayPlan(choice.criteria(), chosen.adviser()))
                    .prepare(
                            chosen.source(),
                            choice.known().highestRevision(),
                            choice.seen().self());
        } catch (IOException e) {
            throw chosen.adviser().failure(chosen.source(), e);
        }
    }

    private List<String> notes(Candidate chosen) throws IOException {
        List<String> lines = new ArrayList<>();
        if (chosen.version().cluster().isEmpty()) {
            lines.add("The file does not say which cluster it is from; check that it is the right one");
        }
        if (chosen.name().equals(data.presentDatabase().toString()) && !data.isInUse()) {
            lines.add(
                    "etcd does not run here. If it was killed, the last writes before that may be missing. To include them, let etcd"
                            + " start first: systemctl start etcd");
        }
        if (!tool.raisesRevisions()) {
            lines.add(
                    "etcd's tool is older than 3.4.27 or 3.5.10, so clients that watch keys do not notice the restore: restart them after it");
        }
        return lines;
    }
}
