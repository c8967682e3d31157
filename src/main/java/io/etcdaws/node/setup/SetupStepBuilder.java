package io.etcdaws.node.setup;

import io.etcdaws.model.advice.Fix;
import io.etcdaws.node.Machine.Access;
import io.etcdaws.node.ProgramRunner;
import io.etcdaws.node.certificates.KeyCopier;
import io.etcdaws.node.rules.certificates.PkiFile;
import io.etcdaws.node.rules.setup.KeyCopies;
import io.etcdaws.node.rules.setup.MetadataGuard;
import io.etcdaws.node.rules.setup.NodePaths;
import io.etcdaws.node.rules.setup.SetupOptions;
import io.etcdaws.node.rules.setup.SystemdUnits;
import io.etcdaws.node.setup.SetupPlan.ClockFile;
import io.etcdaws.node.setup.SetupPlan.File;
import io.etcdaws.platform.CommandFailedException;
import io.etcdaws.platform.files.DurableFiles;
import io.etcdaws.platform.files.SymlinkGuard;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Turns the plan of {@code setup} into its list of changes. */
public final class SetupStepBuilder {
    private final SetupHost host;
    private final SetupPlan plan;
    private final SetupOptions options;
    private final EtcdRestartWithRollback upgrade;
    private final Set<String> changed = new LinkedHashSet<>();

    public SetupStepBuilder(SetupHost host, SetupPlan plan) {
        this.host = host;
        this.plan = plan;
        this.options = plan.options();
        this.upgrade = new EtcdRestartWithRollback(host, options, plan.restart(), plan.tls());
    }

    /** The files that have changed so far. */
    List<String> changed() {
        return List.copyOf(changed);
    }

    public List<SetupStep> changes() {
        List<SetupStep> changes = new ArrayList<>();
        changes.add(new SetupStep(List.of(), this::begin));
        plan.changes()
                .clock()
                .forEach(
                        clock -> changes.add(new SetupStep(clock.file().lines(), undoLog -> setClock(clock, undoLog))));
        plan.mount().ifPresent(mount -> changes.add(new DataVolume(host).mounting(mount)));
        changes.add(new SetupStep(List.of(), this::prepareDirectories));
        plan.newRelease()
                .ifPresent(release -> changes.add(new SetupStep(
                        "install etcd from " + release.source(), undoLog -> installEtcd(release, undoLog))));
        changes.add(writing(plan.changes().stored()));
        copying().ifPresent(changes::add);
        if (plan.tls().isOn()) {
            changes.add(new SetupStep(
                    "renew the certificates in " + NodePaths.PKI + " if they are missing or due", this::renew));
        }
        changes.add(new SetupStep(
                List.of(), undoLog -> undoLog.afterwards(() -> host.systemd().require("daemon-reload"))));
        plan.changes().files().forEach(file -> changes.add(writing(file)));
        for (String unit : plan.units().disabled()) {
            changes.add(new SetupStep("disable and stop " + unit, undoLog -> {
                host.systemd().disableAndStop(unit, undoLog);
                if (unit.equals(SystemdUnits.PERIODIC)) {
                    // Otherwise status would report that periodic mode has ended.
                    DurableFiles.delete(host.path(NodePaths.PERIODIC_LOCK));
                }
            }));
        }
        changes.add(new SetupStep(
                plan.changes().setAside().stream()
                        .map(file -> "move " + file + " to " + FirstReleaseMigration.REPLACED)
                        .toList(),
                this::setAside));
        changes.add(new SetupStep(
                (options.starts() ? "enable and start " : "enable ")
                        + String.join(" ", plan.units().enabled()),
                this::enableUnits));
        changes.add(new ProxySetup(host, options).replacing(plan.software().proxy()));
        changes.add(new SetupStep(List.of(), SetupUndoLog::flush));
        upgrade.restarting().ifPresent(changes::add);
        options.setting("ETCD_AWS_BOOTSTRAP_RESTORE_FROM")
                .filter(source -> !source.isBlank() && options.starts() && !options.isProxy())
                .ifPresent(source -> changes.add(new SetupStep(
                        "restore " + source + " if the group has never had a cluster", _ -> restoreIfNew())));
        changes.add(new SetupStep(
                plan.changes().unusedCopies().stream()
                        .map(original -> "delete " + KeyCopies.copyOf(original) + " when it is no longer in use")
                        .toList(),
                this::removeUnusedCopies));
        changes.add(new SetupStep(List.of(), this::finish));
        options.signal()
                .ifPresent(signal -> changes.add(new SetupStep(
                        "signal " + signal + " when this node is ready",
                        _ -> new CloudFormationSignaler(host, options).succeedWhenReady())));
        return changes;
    }

    private void begin(SetupUndoLog undoLog) throws IOException {
        upgrade.begin(undoLog);
        changed.addAll(undoLog.resume());
        if (plan.units().restartsPeriodicMode(changed)) {
            // It may run with the settings from before or after the killed run.
            undoLog.afterwards(() -> host.systemd().require("--no-block", "try-restart", SystemdUnits.PERIODIC));
        }
    }

    /** An image may get the originals when it boots. Their unit then copies them before etcd starts. */
    private Optional<SetupStep> copying() {
        List<String> originals = plan.changes().copies();
        boolean comeLater = !options.starts() && originals.stream().anyMatch(file -> !Files.exists(host.path(file)));
        return originals.isEmpty() || comeLater
                ? Optional.empty()
                : Optional.of(new SetupStep(KeyCopies.describe(originals), this::copy));
    }

    private void copy(SetupUndoLog undoLog) throws IOException {
        KeyCopier copier = new KeyCopier(host.machine());
        Map<String, byte[]> outdated = copier.outdated(options);
        for (String copy : outdated.keySet()) {
            undoLog.keep(copy);
        }
        changed.addAll(copier.write(outdated));
    }

    private void removeUnusedCopies(SetupUndoLog undoLog) throws IOException {
        undoLog.giveUp(); // The earlier settings need these copies.
        // A run that starts the units also gives periodic mode its new settings.
        List<String> readers =
                options.starts() ? List.of(SystemdUnits.ETCD) : List.of(SystemdUnits.ETCD, SystemdUnits.PERIODIC);
        changed.addAll(new UnusedKeyCopyRemover(host).remove(plan.changes().unusedCopies(), readers));
    }

    private SetupStep writing(File file) {
        return new SetupStep(file.lines(), undoLog -> put(file, undoLog));
    }

    private boolean put(File file, SetupUndoLog undoLog) throws IOException {
        undoLog.keep(file.path());
        return note(file.path(), host.machine().put(file.path(), file.content(), file.access()));
    }

    private boolean note(String path, boolean hasChanged) {
        if (hasChanged) {
            changed.add(path);
        }
        return hasChanged;
    }

    private void setClock(ClockFile clock, SetupUndoLog undoLog) throws IOException {
        if (put(clock.file(), undoLog)) {
            // The image may not have it.
            SetupUndoLog.Reversal restart = () -> host.programs().run("systemctl", "try-restart", clock.service());
            undoLog.afterwards(restart);
            restart.run();
        }
    }

    /**
     * The link lets etcd's user replace the peers file. Root never writes into that user's directory, where it could follow a link. So a
     * previous file is not moved there: the next start of etcd writes a new one.
     */
    private void prepareDirectories(SetupUndoLog undoLog) throws IOException {
        if (!options.isProxy()) {
            giveToEtcd(NodePaths.DATA, "rwx------", undoLog);
            String data = options.dataDirectory();
            if (!data.equals(NodePaths.DATA) && isUnused(data)) {
                giveToEtcd(data, "rwx------", undoLog);
            }
        }
        giveToEtcd(NodePaths.STATE, "rwxr-xr-x", undoLog);
        // A described member does not read that path, so the operator's file stays for the old unit.
        if (!options.describesMember() || !Files.exists(host.path(NodePaths.PEERS_FILE), LinkOption.NOFOLLOW_LINKS)) {
            undoLog.keep(NodePaths.PEERS_FILE);
            host.machine().link(NodePaths.PEERS_FILE, NodePaths.STATE_PEERS_FILE);
        }
    }

    /** Another program may need a directory that has content. */
    private boolean isUnused(String directory) {
        return directory.startsWith("/")
                && Stream.ofNullable(host.path(directory).toFile().list())
                        .flatMap(Stream::of)
                        .allMatch("lost+found"::equals);
    }

    private void giveToEtcd(String name, String mode, SetupUndoLog undoLog) throws IOException {
        Path directory = host.path(name);
        undoLog.keep(SymlinkGuard.resolve(directory));
        host.machine().createDirectories(directory);
        host.machine().grant(directory, new Access("etcd:etcd", mode));
    }

    private void installEtcd(EtcdRelease release, SetupUndoLog undoLog) throws IOException, CommandFailedException {
        upgrade.keepRunningProgram(release.newEtcd().orElseThrow(), undoLog);
        undoLog.keep(NodePaths.ETCD_CHECKSUM);
        DurableFiles.delete(host.path(NodePaths.ETCD_CHECKSUM)); // After a crash, neither version counts as installed.
        for (Map.Entry<String, Path> program : release.programs().entrySet()) {
            undoLog.keep(program.getKey());
            note(program.getKey(), host.machine().put(program.getKey(), program.getValue(), Access.PROGRAM));
        }
        note(
                NodePaths.ETCD_CHECKSUM,
                host.machine().put(NodePaths.ETCD_CHECKSUM, release.checksum() + "\n", Access.PUBLIC));
        upgrade.requireRunnable();
    }

    /** The timer handles later renewals. */
    private void renew(SetupUndoLog undoLog) throws IOException {
        undoLog.keep(NodePaths.PKI);
        undoLog.keep(NodePaths.PKI + "/.lock");
        for (PkiFile file : PkiFile.values()) {
            undoLog.keep(file.path());
        }
        changed.addAll(host.certificates().renew());
    }

    private void setAside(SetupUndoLog undoLog) throws IOException {
        new FirstReleaseMigration(host).upgrade(plan.changes().setAside(), undoLog);
        changed.addAll(plan.changes().setAside());
    }

    private void enableUnits(SetupUndoLog undoLog) throws IOException {
        Systemd systemd = host.systemd();
        systemd.require("daemon-reload");
        systemd.enable(plan.units().enabled(), undoLog);
        if (!options.starts()) {
            return;
        }
        if (changed.contains(MetadataGuard.FILE)) {
            // This waits for the rules, so that a node without them does not get etcd's data.
            SetupUndoLog.Reversal restart = () -> systemd.require("restart", MetadataGuard.UNIT);
            undoLog.afterwards(restart);
            restart.run();
        }
        if (!options.isProxy() && systemd.etcdProcess() == 0) {
            undoLog.giveUp(); // This node may now join the cluster, whose quorum then counts on it.
        }
        if (plan.units().restartsPeriodicMode(changed)) {
            systemd.restart(SystemdUnits.PERIODIC, undoLog);
        }
        if (plan.units().restartsReports(changed)) {
            systemd.restart(SystemdUnits.REPORTS, undoLog);
        }
        systemd.start(plan.units().enabled(), undoLog);
    }

    private void restoreIfNew() throws IOException, CommandFailedException {
        if (host.systemd().isEtcdActive()) {
            return;
        }
        ProgramRunner.Result result =
                new LauncherCommandRunner(host, options).run(List.of("snapshot", "bootstrap", "--timeout", "1h"));
        if (!result.succeeded()) {
            throw SetupHost.failure(
                    "the group cannot begin with its backup: " + LauncherCommandRunner.lastMessage(result));
        }
    }

    private void finish(SetupUndoLog undoLog) throws IOException {
        undoLog.giveUp();
        if (!options.starts()) {
            completeClassArchive();
        } else if (!options.isProxy()) {
            if (!plan.restart().endsEtcd() && host.systemd().isEtcdActive()) {
                SystemdUnits.adviceAfter(changed, plan.tls()).map(Fix::toString).ifPresent(host::say);
            }
            if (options.tlsClient().isPresent()) {
                // Publishes the client certificate as soon as the cluster is up. This may also restart etcd.
                host.systemd().require("--no-block", "start", "etcd-aws-certificates.service");
            }
        }
        host.say(changed.isEmpty() ? "nothing to change" : "changed: " + String.join(" ", changed));
    }

    /** The package creates the archive in the background at low priority. For an image, it must be complete when setup ends. */
    private void completeClassArchive() throws IOException {
        if (Files.exists(host.path("/var/cache/etcd-aws/classes.jsa"))) {
            return;
        }
        host.say("creating the class archive");
        host.systemd().require("stop", "etcd-aws-archive.service");
        if (!new LauncherCommandRunner(host, options)
                .run(List.of("--launcher-archive"))
                .succeeded()) {
            host.say("cannot create the class archive; etcd-aws starts more slowly without it");
        }
    }
}
