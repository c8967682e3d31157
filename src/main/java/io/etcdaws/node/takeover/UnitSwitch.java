package io.etcdaws.node.takeover;

import io.etcdaws.model.PeerState;
import io.etcdaws.model.advice.ExternalCommand;
import io.etcdaws.model.advice.Fix;
import io.etcdaws.model.etcd.HostAddress;
import io.etcdaws.node.Machine.Access;
import io.etcdaws.node.rules.setup.SystemdUnits;
import io.etcdaws.node.rules.takeover.TakeOverPreflight;
import io.etcdaws.node.rules.takeover.TakeOverRollbackStep;
import io.etcdaws.node.rules.takeover.TakenOverUnit;
import io.etcdaws.node.setup.EtcdDataSearch;
import io.etcdaws.node.setup.SetupHost;
import io.etcdaws.platform.CommandFailedException;
import io.etcdaws.platform.files.DurableFiles;
import io.etcdaws.platform.os.Retry;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Moves etcd from its old unit to the new settings, or back. The data never moves, and each step is on the disk before the next begins. So
 * after a power failure etcd starts the new way if the {@link TakenOverUnit#SWITCH} exists, and the old way if not.
 */
record UnitSwitch(SetupHost host, UnfinishedTakeOver record) {
    private static final Duration UNTIL_BACK = Duration.ofMinutes(5);
    private static final Duration PAUSE = Duration.ofSeconds(1);

    /** etcd may be healthy for a moment, and then exit. */
    private static final int LOOKS_IN_A_ROW = 5;

    private static final int MOST_RESTARTS = 3;

    boolean isOn() {
        return Files.exists(host.path(TakenOverUnit.SWITCH));
    }

    boolean masksOldUnit() {
        return record.files().contains(TakenOverUnit.maskOf(record.unit()));
    }

    /** Follows the switch. After a power failure between the two, neither unit starts until the takeover is repeated. */
    void maskOldUnit() throws IOException {
        host.machine().put(TakenOverUnit.maskOf(record.unit()), "", Access.PUBLIC);
    }

    /** Starts etcd the new way, unless it runs. The takeover is final when the member is back. */
    void complete(TakeOverCluster cluster) throws IOException, CommandFailedException {
        if (masksOldUnit()) {
            maskOldUnit();
        }
        start(SystemdUnits.ETCD);
        Optional<String> why = whyNotBack(SystemdUnits.ETCD, cluster);
        if (why.isPresent()) {
            throw SetupHost.failure(
                    "the member did not come back: " + why.get(),
                    Fix.of("find the cause in the log", ExternalCommand.LOG_OF_ETCD));
        }
        if (!runsTheNewWay()) {
            throw SetupHost.failure(
                    "another program has started etcd with its old settings",
                    Fix.of("pause all that starts etcd, such as a watchdog or a configuration agent"));
        }
        delete(TakenOverUnit.UNFINISHED);
    }

    private boolean runsTheNewWay() throws IOException {
        return TakenOverUnit.hasStarted(
                new UnmanagedEtcd(host, host.systemd().etcdProcess(), SystemdUnits.ETCD).environment());
    }

    private TakeOverRollbackStep.Serves howItServes(TakeOverCluster cluster) throws IOException {
        if (whyNotServing(SystemdUnits.ETCD, cluster).isPresent()) {
            return TakeOverRollbackStep.Serves.NOT;
        }
        return runsTheNewWay() ? TakeOverRollbackStep.Serves.NEW_WAY : TakeOverRollbackStep.Serves.OLD_WAY;
    }

    private void start(String unit) throws IOException {
        host.systemd().require("daemon-reload");
        host.programs().run("systemctl", "reset-failed", unit); // It fails for a unit that is not loaded.
        host.systemd().require("--no-block", "start", unit);
    }

    private Optional<String> whyNotBack(String unit, TakeOverCluster cluster) throws IOException {
        Retry retry = Retry.within(UNTIL_BACK, PAUSE);
        int looks = 0;
        while (true) {
            Optional<String> why = whyNotServing(unit, cluster);
            looks = why.isEmpty() ? looks + 1 : 0;
            if (looks == LOOKS_IN_A_ROW) {
                return why;
            }
            String restarts = host.systemd().property("NRestarts", unit);
            if (restarts.matches("\\d{1,9}") && Integer.parseInt(restarts) >= MOST_RESTARTS) {
                return Optional.of(unit + " has failed " + restarts + " times");
            }
            if (!retry.pause()) {
                return why.or(() -> Optional.of("it does not stay healthy"));
            }
        }
    }

    private Optional<String> whyNotServing(String unit, TakeOverCluster cluster) throws IOException {
        if (!host.systemd().isActive(unit)) {
            return Optional.of(unit + " is not ready");
        }
        PeerState state = cluster.probe(HostAddress.parse(record.address()));
        Optional<List<String>> identity = TakeOverPreflight.identityOf(state);
        return identity.equals(Optional.of(record.identity()))
                ? Optional.empty()
                : Optional.of(identity.map(it -> "it serves as " + it + " instead of " + record.identity())
                        .orElse("this node " + state.describe()));
    }

    /** Returns in which state that leaves the node. */
    String goBack(TakeOverCluster cluster) throws IOException {
        return isOn() ? retreat(cluster, false) : runOldUnit(cluster);
    }

    private String retreat(TakeOverCluster cluster, boolean stopped) throws IOException {
        return switch (TakeOverRollbackStep.next(howItServes(cluster), hasItsData(), stopped)) {
            case KEEP_SERVING -> "The member serves with the new settings, so they stay";
            case KEEP_NEW_SETTINGS -> {
                start(SystemdUnits.ETCD);
                delete(TakenOverUnit.UNFINISHED);
                yield "The member's data was replaced meanwhile. The new settings stay, because the old unit could form a second cluster";
            }
            case STOP_NEW_UNIT -> {
                host.say("going back to the old " + record.unit());
                host.systemd().require("stop", SystemdUnits.ETCD);
                yield retreat(cluster, true);
            }
            case START_OLD_UNIT -> {
                delete(TakenOverUnit.SWITCH);
                yield runOldUnit(cluster);
            }
        };
    }

    private String runOldUnit(TakeOverCluster cluster) throws IOException {
        restoreOldUnit();
        return whyNotBack(record.unit(), cluster)
                .map(why -> "The old " + record.unit() + " is in place, but " + why)
                .orElse("The old " + record.unit() + " runs with its data, and the member is healthy");
    }

    private boolean hasItsData() {
        return Files.exists(host.path(record.memberFile()));
    }

    /** For a switch that is off. The tag, the snapshot and the owner of the data stay. */
    void restoreOldUnit() throws IOException {
        if (!new EtcdDataSearch(host).hasMember(record.dataDirectory())) {
            throw new IOException("there is no data in " + record.dataDirectory() + ", so " + record.unit()
                    + " was not started. Is its disk mounted?");
        }
        if (masksOldUnit()) {
            delete(TakenOverUnit.maskOf(record.unit()));
        }
        start(record.unit());
        if (!record.unit().equals(SystemdUnits.ETCD) && host.systemd().isEnabled(SystemdUnits.ETCD)) {
            host.systemd().require("-q", "disable", SystemdUnits.ETCD);
        }
        for (String file : record.files()) {
            delete(file);
        }
        delete(record.memberFile());
        host.systemd().require("daemon-reload");
        delete(TakenOverUnit.UNFINISHED);
    }

    private void delete(String file) throws IOException {
        DurableFiles.delete(host.path(file));
    }
}
