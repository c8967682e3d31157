package io.etcdaws.node.setup;

import io.etcdaws.node.Machine.Access;
import io.etcdaws.node.Programs;
import io.etcdaws.node.StoredOptions;
import io.etcdaws.os.Threads;
import io.etcdaws.reconcile.CommandFailed;
import io.etcdaws.rules.setup.Layout;
import io.etcdaws.rules.setup.Restart;
import io.etcdaws.rules.setup.Rollback;
import io.etcdaws.rules.setup.Rollback.Verdict;
import io.etcdaws.rules.setup.SetupOptions;
import io.etcdaws.rules.setup.Units;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Restarts etcd for a new version or new settings, and puts the old ones back if that fails. */
record EtcdUpgrade(Host host, SetupOptions options, Restart restart) {
    /** The files that a rollback restores. The old etcd is copied from the running process. */
    private static final Map<String, Access> REPLACEABLE = Map.of(
            StoredOptions.FILE,
            Access.PRIVATE,
            Layout.ETCD_SETTINGS,
            Access.PUBLIC,
            Layout.BINARIES + "/etcdctl",
            Access.PROGRAM,
            Layout.BINARIES + "/etcdutl",
            Access.PROGRAM);

    /** Runs before those files are changed. */
    void keepOld() throws IOException {
        if (!restart.endsEtcd()) {
            return;
        }
        Files.copy(RunningEtcd.on(host).program(), kept(Layout.ETCD));
        for (String file : REPLACEABLE.keySet()) {
            if (Files.exists(host.path(file))) {
                Files.copy(host.path(file), kept(file), StandardCopyOption.COPY_ATTRIBUTES);
            }
        }
    }

    private Path kept(String file) {
        return host.work().resolve("old" + file.replace('/', '-'));
    }

    void run() throws IOException, CommandFailed {
        String limit = options.restartLimit().orElse("");
        if (restart == Restart.START && !host.programs().succeeds("timeout", limit, "systemctl", "start", Units.ETCD)) {
            throw Host.failure("etcd is not ready after " + limit + ": see journalctl -u etcd");
        }
        if (!restart.endsEtcd()) {
            return;
        }
        long old = host.systemd().etcdProcess();
        OwnCommands commands = new OwnCommands(host, options);
        Programs.Result saved =
                restart == Restart.FOR_VERSION ? commands.saveSnapshot() : new Programs.Result(0, "", "");
        Programs.Result result = saved.succeeded() ? commands.run(List.of("restart-etcd", "--timeout", limit)) : saved;
        Verdict verdict = watch(result.succeeded(), old);
        if (verdict == Verdict.KEEP_NEW) {
            throw Host.failure(
                    "the new etcd runs, but the cluster may not be healthy. Do not upgrade another node until etcd-aws doctor"
                            + " reports no problems. To go back, install the old version in the same way:"
                            + " etcd-aws setup --again --etcd OLD --restart-etcd " + limit);
        }
        if (verdict != Verdict.SUCCEEDED) {
            goBack(verdict == Verdict.PUT_FILES_BACK_AND_RESTART);
            String reason = result.succeeded() ? "the new etcd did not keep running" : OwnCommands.lastLine(result);
            throw Host.failure("nothing was upgraded: " + reason
                    + ". See journalctl -u etcd, and fix it before you upgrade another node");
        }
    }

    private Verdict watch(boolean healthy, long old) throws IOException {
        List<Rollback.Look> looks = new ArrayList<>();
        while (true) {
            looks.add(new Rollback.Look(
                    host.systemd().etcdProcess(), host.systemd().isEtcdActive()));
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

    private void goBack(boolean restartsEtcd) throws IOException {
        host.say("putting the old version and settings of etcd back");
        host.machine().put(RunningEtcd.installedPath(host), kept(Layout.ETCD), Access.PROGRAM);
        for (Map.Entry<String, Access> file : REPLACEABLE.entrySet()) {
            Path old = kept(file.getKey());
            if (Files.exists(old)) {
                host.machine().put(file.getKey(), old, file.getValue());
                // The time of the settings tells the next run whether etcd has them.
                Files.setLastModifiedTime(host.path(file.getKey()), Files.getLastModifiedTime(old));
            }
        }
        // Otherwise the next run could assume that the new version is installed.
        Files.deleteIfExists(host.path(Layout.ETCD_CHECKSUM));
        if (restartsEtcd && !host.programs().succeeds("timeout", "300", "systemctl", "restart", Units.ETCD)) {
            host.say("the old etcd is not ready either");
        }
    }
}
