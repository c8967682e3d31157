package io.etcdaws.node.takeover;

import io.etcdaws.model.ClusterTag;
import io.etcdaws.model.PasswordRedactor;
import io.etcdaws.model.RecordChange;
import io.etcdaws.node.Machine.Access;
import io.etcdaws.node.ProgramRunner;
import io.etcdaws.node.certificates.KeyCopier;
import io.etcdaws.node.rules.setup.KeyCopies;
import io.etcdaws.node.rules.setup.NodePaths;
import io.etcdaws.node.rules.setup.SettingsFiles;
import io.etcdaws.node.rules.setup.SystemdUnits;
import io.etcdaws.node.rules.takeover.TakeOverPreflight;
import io.etcdaws.node.rules.takeover.TakenOverUnit;
import io.etcdaws.node.setup.LauncherCommandRunner;
import io.etcdaws.node.setup.SetupHost;
import io.etcdaws.node.setup.SetupPlan;
import io.etcdaws.node.setup.SetupStep;
import io.etcdaws.platform.CommandFailedException;
import io.etcdaws.platform.files.FileErrors;
import io.etcdaws.platform.files.SymlinkGuard;
import io.etcdaws.platform.files.SymlinkSafeFile;
import io.etcdaws.platform.os.Retry;
import io.etcdaws.platform.os.Stopwatch;
import io.etcdaws.platform.os.Threads;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Turns the plan of a takeover into its list of changes. {@link UnitSwitch} undoes them. */
record TakeOverSteps(SetupHost host, TakeOverPlan plan, UnitSwitch unit) {
    /** It must last until etcd has stopped. From then on, another node finds a member missing. */
    private static final Duration LOCK_TIME = Duration.ofMinutes(1);

    private static final Duration UNTIL_TURN = Duration.ofMinutes(5);

    List<SetupStep> changes() throws IOException {
        UnmanagedEtcd etcd = plan.etcd();
        TakeOverPreflight preflight = plan.preflight();
        List<SetupStep> changes = new ArrayList<>();
        changes.add(new SetupStep(List.of(), _ -> unit.record().write(host)));
        if (preflight.group().clusterTag().isEmpty()) {
            ClusterTag tag = ClusterTag.of(preflight.own().cluster());
            changes.add(new SetupStep(
                    "tag the group " + preflight.group().name() + " with cluster " + tag,
                    _ -> plan.cluster().write(preflight.group().name(), RecordChange.of(tag))));
        }
        plan.files().forEach(file -> changes.add(writing(file)));
        List<String> originals = plan.setup().changes().copies();
        if (!originals.isEmpty()) {
            KeyCopier copier = new KeyCopier(host.machine());
            changes.add(new SetupStep(
                    KeyCopies.describe(originals),
                    _ -> copier.write(copier.outdated(plan.setup().options()))));
        }
        etcd.links()
                .forEach((link, file) -> changes.add(new SetupStep(
                        "link " + link + " to " + file, _ -> host.machine().link(link, file))));
        String memberFile = unit.record().memberFile();
        changes.add(new SetupStep(
                "write " + memberFile,
                _ -> new SymlinkSafeFile(host.path(memberFile))
                        .replace(SettingsFiles.withVariables(TakenOverUnit.ofMember(preflight.member())))));
        boolean isRoot = etcd.isRoot();
        if (isRoot) {
            changes.add(new SetupStep("give the data to the user etcd", _ -> giveDataToEtcd()));
        }
        changes.add(new SetupStep(
                "save a snapshot in "
                        + PasswordRedactor.hidden(plan.setup()
                                .options()
                                .setting("ETCD_AWS_SNAPSHOT_LOCATION")
                                .orElse(NodePaths.STATE)),
                _ -> saveSnapshot()));
        changes.add(new SetupStep(List.of(), _ -> enableUnit()));
        changes.add(new SetupStep("stop " + etcd.unit() + " when all members are healthy", _ -> stopInTurn()));
        if (isRoot) {
            changes.add(new SetupStep(List.of(), _ -> giveDataToEtcd())); // Root may have added files.
        }
        plan.setup().changes().files().stream()
                .filter(file -> file.path().equals(TakenOverUnit.SWITCH))
                .forEach(file -> changes.add(writing(file)));
        if (unit.masksOldUnit()) {
            changes.add(new SetupStep(
                    "mask " + etcd.unit() + ", which conflicts with " + SystemdUnits.ETCD, _ -> unit.maskOldUnit()));
        }
        changes.add(new SetupStep(
                "start etcd with the new settings, and wait until the member is back",
                _ -> unit.complete(plan.cluster())));
        return changes;
    }

    private SetupStep writing(SetupPlan.File file) {
        return new SetupStep(
                "write " + file.path(), _ -> host.machine().put(file.path(), file.content(), file.access()));
    }

    /** An old unit that runs as root can still use it. Other files in the data directory keep their owner. */
    private void giveDataToEtcd() throws IOException {
        Path data = SymlinkGuard.resolve(host.path(plan.translator().dataDirectory()));
        host.programs().require("chown", "-h", "etcd:etcd", data.toString());
        List<Path> trees = new ArrayList<>(List.of(data.resolve("member"), data.resolve("fixtures")));
        plan.translator().logDirectory().map(host::path).ifPresent(trees::add);
        for (Path tree : trees.stream().filter(Files::exists).toList()) {
            host.programs()
                    .require(
                            "chown",
                            "-hR",
                            "etcd:etcd",
                            SymlinkGuard.resolve(tree).toString());
        }
        String member = plan.translator().dataDirectory() + "/member";
        host.machine().flush(member, plan.translator().logDirectory().orElse(member));
    }

    /** The command runs as etcd's user with the written settings, and so proves them once more. */
    private void saveSnapshot() throws IOException, CommandFailedException {
        host.machine().createDirectories(host.path(NodePaths.STATE));
        host.machine().grant(host.path(NodePaths.STATE), new Access("etcd:etcd", "rwxr-xr-x"));
        ProgramRunner.Result saved = new LauncherCommandRunner(
                        host, plan.setup().options())
                .saveSnapshotIn(NodePaths.STATE, "before-take-over-");
        if (!saved.succeeded()) {
            throw SetupHost.failure("cannot save a snapshot: " + LauncherCommandRunner.lastMessage(saved));
        }
    }

    /** This also works for a unit without the section [Install]. */
    private void enableUnit() throws IOException {
        host.systemd().require("-q", "add-wants", "multi-user.target", SystemdUnits.ETCD);
        host.machine().flush(NodePaths.UNITS);
    }

    /** The plan may be minutes old, and the command may run on several nodes at once. etcd hands its leadership over when it stops. */
    private void stopInTurn() throws IOException, CommandFailedException {
        Retry retry = Retry.within(UNTIL_TURN, Duration.ofSeconds(2));
        Optional<String> said = Optional.empty();
        for (Optional<String> why = takeTurn(); why.isPresent(); why = takeTurn()) {
            plan.cluster().unlock();
            if (!why.equals(said)) {
                host.say("waiting: " + why.get());
                said = why;
            }
            if (!retry.pause()) {
                throw SetupHost.failure("etcd was not stopped, because " + why.get());
            }
        }
        if (plan.etcd().running().dataDirectory().isEmpty()) {
            throw SetupHost.failure("etcd has restarted meanwhile, perhaps with other settings");
        }
        host.systemd().require("stop", plan.etcd().unit());
        if (plan.etcd().running().dataDirectory().isPresent()) {
            throw SetupHost.failure(
                    "etcd still runs after the stop of " + plan.etcd().unit());
        }
    }

    /** Returns why this node must wait. */
    private Optional<String> takeTurn() {
        Stopwatch stopwatch = Threads.stopwatch();
        try {
            return plan.cluster()
                    .lock(LOCK_TIME)
                    .map(holder -> "the members are locked by " + holder)
                    .or(() -> plan.cluster().survey().whyNotReady())
                    .or(() -> !stopwatch.hasReached(LOCK_TIME.dividedBy(2))
                            ? Optional.empty()
                            : Optional.of("the check took so long that the lock may expire"));
        } catch (IOException e) {
            return Optional.of(FileErrors.describe(e)); // The cluster may be electing a leader.
        }
    }
}
