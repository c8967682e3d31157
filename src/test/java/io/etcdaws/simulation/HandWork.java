package io.etcdaws.simulation;

import io.etcdaws.model.etcd.EtcdConfigFile;
import io.etcdaws.model.etcd.PeerUrl;
import io.etcdaws.simulation.aws.SimulatedInstance;
import io.etcdaws.simulation.etcd.ClusterState;
import io.etcdaws.simulation.etcd.DataDisk;
import io.etcdaws.simulation.program.Launcher;
import io.etcdaws.simulation.program.Launcher.PeersFileText;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** An operator who works on the nodes by hand, and keeps their own record of the pause. */
public final class HandWork {

    private static final long HOUR = 3_600_000;

    private final Simulation world;

    /** The last pause, in true milliseconds. */
    public long pausedAt;

    public long pausedUntil;

    HandWork(Simulation world) {
        this.world = world;
    }

    void pause(long millis, boolean resumes) {
        pausedAt = world.time.now();
        pausedUntil = pausedAt + millis;
        tag(resumes ? HOUR : millis);
        world.time.after(millis, () -> {
            if (resumes && world.time.now() >= pausedUntil) {
                world.note("operator", "resumes");
                tag(0);
            }
        });
    }

    private void tag(long millis) {
        Instant now = world.time.instant();
        world.aws.setTag("etcd-aws:pause", now + " " + now.plusMillis(millis) + " operator moving the disks");
    }

    void restore(SimulatedInstance machine) {
        if (world.leader().filter(it -> it.state().voters().size() > 2).isPresent() && world.plan.examinesData()) {
            world.diskFaults.lose(machine);
            machine.data = world.launcher.judge(machine, alone(machine)).fresh().orElseThrow();
            world.reboot(machine);
        }
    }

    void name(SimulatedInstance machine, String name) {
        machine.givenName = Optional.of(name);
        world.reboot(machine);
    }

    void startWithDefaultIds(SimulatedInstance machine) {
        if (machine.data == null && machine.etcd == null) {
            List<PeerUrl> local = List.of(PeerUrl.parse("http://localhost:2380"));
            ClusterState state = new PeersFileText(true, "default", Map.of("default", local), Launcher.TOKEN).initial();
            machine.data =
                    new DataDisk(state.cluster(), state.members().getFirst().id(), List.of(), world.etcd.root(state));
            world.strays.add(state.cluster());
            world.disturbed();
            world.etcd.start(machine, "default");
        }
    }

    void launchWithConfigFile() {
        if (world.leader().isPresent() && world.plan.examinesData()) {
            world.aws.setDesired(world.aws.desired + 1);
            SimulatedInstance machine = world.aws.launch();
            machine.configFile = Optional.of(alone(machine));
        }
    }

    private PeersFileText alone(SimulatedInstance machine) {
        PeersFileText file = new PeersFileText(
                true, "default", Map.of("default", List.of(machine.peerUrl())), "by-hand-" + world.time.now());
        world.strays.add(file.initial().cluster());
        return file;
    }

    public Optional<EtcdConfigFile> configFileOf(SimulatedInstance machine) {
        return machine.configFile
                .filter(file -> machine.hasData(
                        data -> data.cluster.equals(file.initial().cluster())))
                .map(_ -> new EtcdConfigFile(
                        "/etc/etcd.yaml",
                        machine.etcd == null ? EtcdConfigFile.Source.STOPPED_PROCESS : EtcdConfigFile.Source.PROCESS,
                        true));
    }
}
