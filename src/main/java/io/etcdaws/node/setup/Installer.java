package io.etcdaws.node.setup;

import io.etcdaws.node.Machine.Access;
import io.etcdaws.node.setup.SetupPlan.ClockFile;
import io.etcdaws.node.setup.SetupPlan.File;
import io.etcdaws.reconcile.CommandFailed;
import io.etcdaws.rules.setup.Layout;
import io.etcdaws.rules.setup.SetupOptions;
import io.etcdaws.rules.setup.Units;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Applies the plan of {@code setup}. */
public final class Installer {
    private final Host host;
    private final SetupPlan plan;
    private final SetupOptions options;
    private final List<String> changed = new ArrayList<>();

    public Installer(Host host, SetupPlan plan) {
        this.host = host;
        this.plan = plan;
        this.options = plan.options();
    }

    /** Returns the files that it has changed. */
    public List<String> apply() throws IOException, CommandFailed {
        if (plan.installsAgent()) {
            new SessionManagerAgent(host).install();
        }
        EtcdUpgrade upgrade = new EtcdUpgrade(host, options, plan.restart());
        upgrade.keepOld();
        setClock();
        prepareData();
        installEtcd();
        linkPeersFile();
        put(plan.stored());
        if (plan.tls().isOn()) {
            changed.addAll(host.certificates().renew()); // The timer handles later renewals.
        }
        for (File file : plan.files()) {
            put(file);
        }
        enableUnits();
        if (options.starts()) {
            startUnits();
        }
        upgrade.run();
        if (!options.starts()) {
            completeClassArchive();
        } else if (options.tlsClient().isPresent() && !options.isProxy()) {
            // Publishes the client certificate as soon as the cluster is up. This may also restart etcd.
            host.systemd().require("--no-block", "start", "etcd-aws-certificates.service");
        }
        host.say(changed.isEmpty() ? "nothing to change" : "changed: " + String.join(" ", changed));
        return List.copyOf(changed);
    }

    private boolean put(File file) throws IOException {
        return note(file.path(), host.machine().put(file.path(), file.content(), file.access()));
    }

    private boolean note(String path, boolean hasChanged) {
        if (hasChanged) {
            changed.add(path);
        }
        return hasChanged;
    }

    private void setClock() throws IOException {
        for (ClockFile clock : plan.clock()) {
            if (put(clock.file())) {
                host.programs().run("systemctl", "try-restart", clock.service()); // The image may not have it.
            }
        }
    }

    private void prepareData() throws IOException, CommandFailed {
        if (options.isProxy()) {
            return;
        }
        host.machine().createDirectories(host.path(Layout.DATA));
        if (plan.mount().isPresent()) {
            new DataVolume(host).mount(plan.mount().get());
        }
        host.machine().grant(host.path(Layout.DATA), new Access("etcd:etcd", "rwx------"));
    }

    private void installEtcd() throws IOException {
        if (plan.etcd().flatMap(EtcdRelease::newEtcd).isEmpty()) {
            return;
        }
        EtcdRelease release = plan.etcd().orElseThrow();
        for (Map.Entry<String, Path> program : release.programs().entrySet()) {
            note(program.getKey(), host.machine().put(program.getKey(), program.getValue(), Access.PROGRAM));
        }
        note(Layout.ETCD_CHECKSUM, host.machine().put(Layout.ETCD_CHECKSUM, release.checksum() + "\n", Access.PUBLIC));
    }

    /**
     * The link lets etcd's user replace the file. Root never writes into that user's directory, where it could follow a link. So a
     * previous file is not moved there: the next start of etcd writes a new one.
     */
    private void linkPeersFile() throws IOException {
        host.machine().createDirectories(host.path(Layout.STATE));
        host.machine().grant(host.path(Layout.STATE), new Access("etcd:etcd", "rwxr-xr-x"));
        host.machine().link(Layout.PEERS_FILE, Layout.STATE + "/etcd-peers");
    }

    private void enableUnits() throws IOException {
        for (String unit : plan.units().disabled()) {
            host.systemd().require("-q", "disable", "--now", unit);
        }
        new FirstRelease(host).upgrade(plan.setAside());
        changed.addAll(plan.setAside());
        host.systemd().require("daemon-reload");
        host.systemd().require(List.of("-q", "enable"), plan.units().enabled());
    }

    private void startUnits() throws IOException {
        if (plan.units().restartsPeriodicMode(changed)) {
            host.systemd().require("--no-block", "restart", Units.PERIODIC);
        }
        host.systemd().require(List.of("--no-block", "start"), plan.units().enabled());
        if (!options.isProxy() && !plan.restart().endsEtcd() && host.systemd().isEtcdActive()) {
            Units.adviceAfter(changed, plan.tls()).ifPresent(host::say);
        }
    }

    /** The package creates the archive in the background at low priority. For an image, it must be complete when setup ends. */
    private void completeClassArchive() throws IOException {
        if (Files.exists(host.path("/var/cache/etcd-aws/classes.jsa"))) {
            return;
        }
        host.systemd().require("stop", "etcd-aws-archive.service");
        if (!new OwnCommands(host, options).run(List.of("--launcher-archive")).succeeded()) {
            host.say("cannot create the class archive; etcd-aws starts more slowly without it");
        }
    }
}
