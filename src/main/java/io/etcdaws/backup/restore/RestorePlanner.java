package io.etcdaws.backup.restore;

import io.etcdaws.backup.Backup;
import io.etcdaws.backup.ports.RestorePorts;
import io.etcdaws.backup.rules.DataVersion;
import io.etcdaws.backup.rules.restore.Candidate;
import io.etcdaws.backup.rules.restore.DataChoice;
import io.etcdaws.backup.rules.restore.Moment;
import io.etcdaws.backup.rules.restore.SnapshotLoss;
import io.etcdaws.backup.rules.restore.UsersChoice;
import io.etcdaws.backup.snapshot.LossSearch;
import io.etcdaws.backup.snapshot.Snapshot;
import io.etcdaws.backup.snapshot.Snapshots;
import io.etcdaws.membership.rules.Restoring;
import io.etcdaws.model.Group;
import io.etcdaws.model.Observation;
import io.etcdaws.model.PeerState;
import io.etcdaws.model.Policy;
import io.etcdaws.model.Shell;
import io.etcdaws.model.aws.InstanceId;
import io.etcdaws.model.etcd.Address;
import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.model.etcd.SnapshotId;
import io.etcdaws.platform.CommandFailed;
import io.etcdaws.platform.ExitCode;
import io.etcdaws.platform.datadir.EtcdTool;
import io.etcdaws.platform.files.FileErrors;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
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
    record Chosen(Source source, DataChoice choice, DataInventory inventory, List<String> warnings) {}

    Chosen choose(Observation seen) throws CommandFailed, IOException {
        Optional<Backup> backup = ports.stores().snapshots(seen).map(Backup::new);
        Moment until = moment(backup, seen);
        DataInventory inventory = new DataInventory(ports, tool, data, workspace, backup, seen);
        boolean goesBack = DataChoice.goesBack(request.replace(), data.wentBack(request.data()), seen);
        DataChoice.Criteria criteria = request.criteria(until, goesBack);
        if (request.isLatest()) {
            inventory.addFirstChanges(until);
        }
        Optional<Source> replayed = inventory.addChanges(new DataChoice(criteria, inventory.known(), seen));
        DataChoice choice = new DataChoice(criteria, inventory.known(), seen);
        Optional<UsersChoice> latest = request.isLatest()
                ? Optional.of(UsersChoice.of(latest(choice, inventory), choice, inventory::usersVersion))
                : Optional.empty();
        Source source =
                latest.isPresent() ? inventory.find(latest.get().data().name()).orElseThrow() : named(inventory, seen);
        ReplayPlan replay = new ReplayPlan(criteria, request);
        Optional<ReplaySources.After> changes = replayed.orElse(source).changes();
        if (changes.isEmpty() && until.revision().isPresent()) {
            refuse(choice.known().whyIncomplete().map(why -> "etcd-aws " + why + ". Nothing was changed"));
        }
        List<String> warnings = new ArrayList<>(changes.isEmpty() ? List.of() : replay.check(changes.get()));
        latest.ifPresent(it -> warnings.addAll(it.warnings()));
        Optional<String> objection = choice.objection(source.candidate());
        if (objection.isPresent()) {
            throw new AdvisedRefusal(
                    ExitCode.REFUSED,
                    objection.get(),
                    choice.adviceFor(source.candidate()).acceptingLoss());
        }
        return new Chosen(source, choice, inventory, warnings);
    }

    RestorePlan.Begin plan(Observation seen) throws CommandFailed, IOException {
        Chosen chosen = choose(seen);
        Source source = chosen.source();
        DataChoice choice = chosen.choice();
        DataInventory inventory = chosen.inventory();
        checkMembersOutside(source.candidate(), choice);
        Preparation.Prepared prepared = prepare(source, choice, inventory);
        List<String> lines = new ArrayList<>(List.of("Data to restore: " + prepared.data()));
        lines.addAll(prepared.findings());
        lines.addAll(chosen.warnings());
        lines.addAll(inventory.damaged());
        lines.addAll(notes(prepared.data()));
        lines.addAll(choice.warnings(prepared.data()));
        inventory
                .lastChangesAfter(prepared.data())
                .ifPresent(last -> lines.add(ReplayPlan.lost(choice, prepared.data(), last)));
        requireLatest(prepared.data(), Optional.of(seen));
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
    void requireLatest(Candidate chosen, Optional<Observation> seen) throws CommandFailed {
        boolean wantsLatest =
                (request.isLatest() && chosen.isStored()) || request.location().isPresent();
        if (wantsLatest && request.until().isLatest() && request.asOf().isEmpty()) {
            try {
                boolean lost = new LossSearch(
                                ports.stores()::store, request.location(), seen.flatMap(ports.stores()::snapshots))
                        .isLatestLost();
                refuse(SnapshotLoss.objection(
                        chosen, lost, request.criteria(Moment.LATEST, false), request.confirmed()));
            } catch (IOException e) {
                // Roles of earlier releases may not list versions, and a restore must work with them, too.
                ports.operator().warn("Cannot check whether newer files of the backup were deleted: " + e.getMessage());
            }
        }
    }

    private static void refuse(Optional<String> why) throws CommandFailed {
        if (why.isPresent()) {
            throw new CommandFailed(ExitCode.REFUSED, why.get());
        }
    }

    private Candidate latest(DataChoice choice, DataInventory inventory) throws CommandFailed {
        Optional<Candidate> latest = choice.latest();
        if (latest.isPresent()) {
            return latest.get();
        }
        Optional<String> unusable = choice.whyNoneIsUsable();
        if (unusable.isPresent()) {
            throw new CommandFailed(
                    inventory.storeFailure().map(ExitCode::of).orElse(ExitCode.REFUSED), unusable.get());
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
        if (name.equals("-") || request.location().isPresent()) {
            return given();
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
        return given();
    }

    /** Opens standard input, a URL or a file, which requires no group. */
    Source given() throws CommandFailed, IOException {
        String name = request.source();
        if (name.equals("-")) {
            return Source.file("standard input", ports.machine().now(), ports.operator()::standardInput);
        }
        if (request.location().isPresent()) {
            return new OtherLocation(ports, workspace, request.location().get(), request.until()).find();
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

    private void checkMembersOutside(Candidate chosen, DataChoice choice) throws CommandFailed {
        Map<Address, PeerState> answers = ports.peers()
                .probe(choice.known().membersOf(chosen).stream()
                        .map(Candidate.KnownMember::address)
                        .collect(Collectors.toSet()));
        if (chosen.version().cluster().isEmpty()) {
            return;
        }
        ClusterId old = chosen.version().cluster().get();
        refuse(Restoring.mayReplace(old, answers, choice.seen())
                .map(it -> it.reason().why() + "; " + it.fix()));
        for (Address outside : Restoring.answeringOutside(old, answers, choice.seen())) {
            refuse(choice.objection(
                    chosen, outside, ports.peers().revision(outside).orElse(0)));
        }
    }

    /** If the data cannot be used, the failure offers the next best. */
    private Preparation.Prepared prepare(Source source, DataChoice choice, DataInventory inventory)
            throws CommandFailed {
        ReplayPlan replay = new ReplayPlan(choice.criteria(), request);
        try {
            return new Preparation(ports, tool, workspace, policy, replay)
                    .prepare(
                            source,
                            choice.known().highestRevision(),
                            choice.seen().self());
        } catch (IOException e) {
            Candidate snapshot =
                    source.changes().map(ReplaySources.After::snapshot).orElse(source.candidate());
            String offer = request.location().isPresent()
                            && source.candidate().version().cluster().isPresent()
                    ? ". To begin with the snapshot before it, add --revision "
                            + (snapshot.version().revision() - 1)
                    : new Alternative(choice, inventory).to(source, e);
            throw new CommandFailed(source.exitCodeOf(e), FileErrors.describe(e) + ". Nothing was changed" + offer);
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
