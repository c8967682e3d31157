package io.etcdaws.node.setup;

import io.etcdaws.model.advice.EtcdAwsCommand;
import io.etcdaws.model.advice.ExternalCommand;
import io.etcdaws.model.advice.Fix;
import io.etcdaws.model.etcd.EtcdVersion;
import io.etcdaws.node.Machine.Access;
import io.etcdaws.node.ProgramRunner;
import io.etcdaws.node.rules.setup.EtcdRestartKind;
import io.etcdaws.node.rules.setup.EtcdRollbackRules;
import io.etcdaws.node.rules.setup.EtcdRollbackRules.Verdict;
import io.etcdaws.node.rules.setup.NodePaths;
import io.etcdaws.node.rules.setup.SetupOptions;
import io.etcdaws.node.rules.setup.SystemdUnits;
import io.etcdaws.node.rules.setup.TlsMode;
import io.etcdaws.platform.CommandFailedException;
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
final class EtcdRestartWithRollback {
    private final SetupHost host;
    private final SetupOptions options;
    private final EtcdRestartKind restart;
    private final TlsMode tls;
    private Optional<String> oldProgram = Optional.empty();

    EtcdRestartWithRollback(SetupHost host, SetupOptions options, EtcdRestartKind restart, TlsMode tls) {
        this.host = host;
        this.options = options;
        this.restart = restart;
        this.tls = tls;
    }

    /** Runs before any change. systemd may start etcd at any time. */
    void begin(SetupUndoLog undoLog) throws IOException {
        RunningEtcd old = RunningEtcd.on(host);
        oldProgram = old.origin();
        undoLog.unless(
                () -> EtcdRollbackRules.isPossible(old.process(), look(), false)
                        ? Optional.empty()
                        : Optional.of(
                                Fix.of(
                                        "etcd has started meanwhile and may use them, so correct the cause and run the same command again")));
    }

    /** The restart may be left to a later run, which then needs this program to go back. */
    void keepRunningProgram(Path next, SetupUndoLog undoLog) throws IOException {
        if (oldProgram.isPresent() && Files.mismatch(host.path(oldProgram.get()), next) >= 0) {
            undoLog.keep(NodePaths.PREVIOUS_ETCD);
            host.machine().put(NodePaths.PREVIOUS_ETCD, host.path(oldProgram.get()), Access.PROGRAM);
        }
    }

    /** Follows the installation. Only there is it certain that the program may run. */
    void requireRunnable() throws IOException, CommandFailedException {
        if (restart == EtcdRestartKind.FOR_VERSION) {
            RunningEtcd.on(host).requireNotTooOld(host.path(NodePaths.ETCD), tls);
        }
    }

    Optional<SetupStep> restarting() {
        return switch (restart) {
            case NONE -> Optional.empty();
            case START -> Optional.of(new SetupStep("start etcd, and wait until it is ready", this::start));
            case FOR_SETTINGS -> Optional.of(new SetupStep("restart etcd for its new settings", this::restart));
            case FOR_VERSION ->
                Optional.of(new SetupStep("save a snapshot, and restart etcd for its new version", this::restart));
        };
    }

    private void start(SetupUndoLog undoLog) throws IOException, CommandFailedException {
        undoLog.giveUp();
        String limit = options.restartLimit().orElseThrow();
        if (!host.programs().succeeds("timeout", limit, "systemctl", "start", SystemdUnits.ETCD)) {
            throw SetupHost.failure(
                    "etcd is not ready after " + limit,
                    Fix.of("find the cause in its log", ExternalCommand.LOG_OF_ETCD));
        }
    }

    private void restart(SetupUndoLog undoLog) throws IOException, CommandFailedException {
        LauncherCommandRunner commands = new LauncherCommandRunner(host, options);
        long old = host.systemd().etcdProcess();
        Optional<EtcdVersion> oldVersion = RunningEtcd.version(host, tls, RunningEtcd.Versions::etcdserver);
        if (restart == EtcdRestartKind.FOR_VERSION) {
            ProgramRunner.Result saved = commands.saveSnapshot();
            if (!saved.succeeded()) {
                throw notUpgraded(LauncherCommandRunner.lastMessage(saved));
            }
            undoLog.cannotUndo("the new snapshot");
        }
        undoLog.unless(() ->
                EtcdRollbackRules.isPossible(old, look(), true) ? Optional.empty() : Optional.of(advice(oldVersion)));
        ProgramRunner.Result result = commands.run(
                List.of("restart-etcd", "--timeout", options.restartLimit().orElseThrow()));
        Verdict verdict = watch(result.succeeded(), old);
        if (verdict == Verdict.SUCCEEDED) {
            DurableFiles.delete(host.path(NodePaths.PREVIOUS_ETCD));
            return;
        }
        if (verdict == Verdict.KEEP_NEW) {
            throw SetupHost.failure("the new etcd runs, but the cluster is not known to be healthy");
        }
        if (verdict == Verdict.PUT_FILES_BACK_AND_RESTART) {
            undoLog.unless(Optional::empty);
            undoLog.afterwards(() -> startOld(oldVersion, undoLog));
        }
        throw notUpgraded(
                result.succeeded() ? "the new etcd did not keep running" : LauncherCommandRunner.lastMessage(result));
    }

    private CommandFailedException notUpgraded(String reason) {
        host.say("putting the old version and settings of etcd back");
        return SetupHost.failure(
                "nothing was upgraded: " + (reason.isEmpty() ? "the command failed without a message" : reason),
                Fix.of(
                        "before you upgrade another node, correct the cause that etcd's log shows",
                        ExternalCommand.LOG_OF_ETCD));
    }

    private Fix advice(Optional<EtcdVersion> oldVersion) {
        return Fix.of("do not upgrade another node until this command reports no problems", EtcdAwsCommand.DOCTOR)
                .then(EtcdRollbackRules.advice(
                        restart, oldVersion, RunningEtcd.version(host, tls, RunningEtcd.Versions::etcdcluster)));
    }

    private EtcdRollbackRules.Look look() throws IOException {
        return new EtcdRollbackRules.Look(
                host.systemd().etcdProcess(), host.systemd().isEtcdActive());
    }

    private Verdict watch(boolean healthy, long old) throws IOException {
        List<EtcdRollbackRules.Look> looks = new ArrayList<>();
        while (true) {
            looks.add(look());
            Verdict verdict = EtcdRollbackRules.after(healthy, old, looks);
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
    private void startOld(Optional<EtcdVersion> oldVersion, SetupUndoLog undoLog) throws IOException {
        if (oldProgram.equals(Optional.of(NodePaths.PREVIOUS_ETCD)) && !undoLog.hasInherited(NodePaths.PREVIOUS_ETCD)) {
            String installed = RunningEtcd.installedPath(host);
            DurableFiles.delete(host.path(NodePaths.ETCD_CHECKSUM));
            host.machine().put(installed, host.path(NodePaths.PREVIOUS_ETCD), Access.PROGRAM);
            undoLog.cannotUndo(installed + ", which is again the version that ran");
        }
        host.say("starting etcd, which may take 5 minutes");
        boolean ready = host.programs().succeeds("timeout", "300", "systemctl", "restart", SystemdUnits.ETCD);
        if (oldProgram.isEmpty() && restart == EtcdRestartKind.FOR_VERSION) {
            throw new IOException("root has no copy of the etcd that ran. " + advice(oldVersion));
        }
        if (!ready) {
            throw new IOException(
                    "the old etcd is not ready either. If all other members run a newer minor version, install that one");
        }
    }
}
