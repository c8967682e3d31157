package io.etcdaws.node.setup;

import io.etcdaws.model.advice.Fix;
import io.etcdaws.model.advice.EtcdAwsCommand;
import io.etcdaws.model.advice.ExternalCommand;
import io.etcdaws.model.etcd.EtcdVersion;
import io.etcdaws.node.Machine.Access;
import io.etcdaws.node.Programs;
import io.etcdaws.node.rules.setup.Layout;
import io.etcdaws.node.rules.setup.Restart;
import io.etcdaws.node.rules.setup.Rollback;
import io.etcdaws.node.rules.setup.Rollback.Verdict;
import io.etcdaws.node.rules.setup.SetupOptions;
import io.etcdaws.node.rules.setup.Tls;
import io.etcdaws.node.rules.setup.Units;
import io.etcdaws.platform.CommandFailed;
import io.etcdaws.platform.files.DurableFiles;
import io.etcdaws.platform.os.Threads;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Restarts etcd for a new version or new settings, and tells the way back when etcd has used them. */
final class EtcdUpgrade {
    private final Host host;
    private final SetupOptions options;
    private final Restart restart;
    private final Tls tls;
    private Optional<String> oldProgram = Optional.empty();

    EtcdUpgrade(Host host, SetupOptions options, Restart restart, Tls tls) {
        this.host = host;
        this.options = options;
        this.restart = restart;
        this.tls = tls;
    }

    /** Runs before any change. systemd may start etcd at any time. */
    void begin(WayBack back) throws IOException {
        RunningEtcd old = RunningEtcd.on(host);
        oldProgram = old.origin();
        back.unless(
                () -> Rollback.isPossible(old.process(), look(), false)
                        ? Optional.empty()
                        : Optional.of(
                                Fix.of(
                                        "etcd has started meanwhile and may use them, so correct the cause and run the same command again")));
    }

    /** The restart may be left to a later run, which then needs this program to go back. */
    void keepRunningProgram(Path next, WayBack back) throws IOException {
        if (oldProgram.isPresent() && Files.mismatch(host.path(oldProgram.get()), next) >= 0) {
            back.keep(Layout.PREVIOUS_ETCD);
            host.machine().put(Layout.PREVIOUS_ETCD, host.path(oldProgram.get()), Access.PROGRAM);
        }
    }

    /** Follows the installation. Only there is it certain that the program may run. */
    void requireRunnable() throws IOException, CommandFailed {
        if (restart == Restart.FOR_VERSION) {
            RunningEtcd.on(host).requireNotTooOld(host.path(Layout.ETCD), tls);
        }
    }

    Optional<NodeChange> restarting() {
        return switch (restart) {
            case NONE -> Optional.empty();
            case START -> Optional.of(new NodeChange("start etcd, and wait until it is ready", this::start));
            case FOR_SETTINGS -> Optional.of(new NodeChange("restart etcd for its new settings", this::restart));
            case FOR_VERSION ->
                Optional.of(new NodeChange("save a snapshot, and restart etcd for its new version", this::restart));
        };
    }

    private void start(WayBack back) throws IOException, CommandFailed {
        back.giveUp();
        String limit = options.restartLimit().orElseThrow();
        if (!host.programs().succeeds("timeout", limit, "systemctl", "start", Units.ETCD)) {
            throw Host.failure(
                    "etcd is not ready after " + limit, Fix.of("find the cause in its log", ExternalCommand.LOG_OF_ETCD));
        }
    }

    private void restart(WayBack back) throws IOException, CommandFailed {
        OwnCommands commands = new OwnCommands(host, options);
        long old = host.systemd().etcdProcess();
        Optional<EtcdVersion> oldVersion = RunningEtcd.version(host, tls, "etcdserver");
        if (restart == Restart.FOR_VERSION) {
            Programs.Result saved = commands.saveSnapshot();
            if (!saved.succeeded()) {
                throw notUpgraded(OwnCommands.lastMessage(saved));
            }
            back.cannotUndo("the new snapshot");
        }
        back.unless(() -> Rollback.isPossible(old, look(), true) ? Optional.empty() : Optional.of(advice(oldVersion)));
        Programs.Result result = commands.run(
                List.of("restart-etcd", "--timeout", options.restartLimit().orElseThrow()));
        Verdict verdict = watch(result.succeeded(), old);
        if (verdict == Verdict.SUCCEEDED) {
            DurableFiles.delete(host.path(Layout.PREVIOUS_ETCD));
            return;
        }
        if (verdict == Verdict.KEEP_NEW) {
            throw Host.failure("the new etcd runs, but the cluster may not be healthy");
        }
        if (verdict == Verdict.PUT_FILES_BACK_AND_RESTART) {
            back.unless(Optional::empty);
            back.afterwards(() -> startOld(oldVersion, back));
        }
        throw notUpgraded(result.succeeded() ? "the new etcd did not keep running" : OwnCommands.lastMessage(result));
    }

    private CommandFailed notUpgraded(String reason) {
        host.say("putting the old version and settings of etcd back");
        return Host.failure(
                "nothing was upgraded: " + (reason.isEmpty() ? "the command failed without a message" : reason),
                Fix.of(
                        "before you upgrade another node, correct the cause that etcd's log shows",
                        ExternalCommand.LOG_OF_ETCD));
    }

    private Fix advice(Optional<EtcdVersion> oldVersion) {
        return Fix.of("do not upgrade another node until this command reports no problems", EtcdAwsCommand.DOCTOR)
                .then(Rollback.advice(restart, oldVersion, RunningEtcd.version(host, tls, "etcdcluster")));
    }

    private Rollback.Look look() throws IOException {
        return new Rollback.Look(host.systemd().etcdProcess(), host.systemd().isEtcdActive());
    }

    private Verdict watch(boolean healthy, long old) throws IOException {
        List<Rollback.Look> looks = new ArrayList<>();
        while (true) {
            looks.add(look());
            Verdict verdict = Rollback.after(healthy, old, looks);
            if (verdict != Verdict.LOOK_AGAIN) {
                return verdict;
            }
            if (looks.size() == 1) {
                host.say("watching whether etcd keeps running");
            }
            Threads.sleep(Duration.ofSeconds(1));
        }
    }

    /** The files of this run are back already. */
    private void startOld(Optional<EtcdVersion> oldVersion, WayBack back) throws IOException {
        if (oldProgram.equals(Optional.of(Layout.PREVIOUS_ETCD)) && !back.hasInherited(Layout.PREVIOUS_ETCD)) {
            String installed = RunningEtcd.installedPath(host);
            DurableFiles.delete(host.path(Layout.ETCD_CHECKSUM));
            host.machine().put(installed, host.path(Layout.PREVIOUS_ETCD), Access.PROGRAM);
            back.cannotUndo(installed + ", which is again the version that ran");
        }
        host.say("starting etcd, which may take 5 minutes");
        boolean ready = host.programs().succeeds("timeout", "300", "systemctl", "restart", Units.ETCD);
        if (oldProgram.isEmpty() && restart == Restart.FOR_VERSION) {
            throw new IOException("root has no copy of the etcd that ran. " + advice(oldVersion));
        }
        if (!ready) {
            throw new IOException(
                    "the old etcd is not ready either. If all other members run a newer minor version, install that one");
        }
    }
}
