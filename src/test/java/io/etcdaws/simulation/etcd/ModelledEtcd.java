package io.etcdaws.simulation.etcd;

import io.etcdaws.model.MembershipChange;
import io.etcdaws.model.etcd.Member;
import io.etcdaws.platform.etcd.EtcdException;
import io.etcdaws.simulation.Network;
import io.etcdaws.simulation.aws.SimulatedInstance;
import io.etcdaws.simulation.program.Launcher;
import io.etcdaws.simulation.time.VirtualTime;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;

/** Runs the etcd model without the rest of the simulation. */
final class ModelledEtcd extends CalibratedEtcd implements EtcdModel.Watcher {
    private final VirtualTime time = new VirtualTime();
    private final EtcdModel etcd;
    private final EtcdApi api;
    private final Launcher launcher;
    private final Map<Integer, SimulatedInstance> machines = new HashMap<>();

    ModelledEtcd(EtcdModel.Version version, int story) {
        super(story);
        this.etcd = new EtcdModel(time, new Network(time), new SplittableRandom(story), version, this);
        this.api = new EtcdApi(etcd);
        this.launcher = new Launcher(etcd, UnaryOperator.identity());
    }

    private SimulatedInstance machine(int node) {
        return machines.computeIfAbsent(node, number -> new SimulatedInstance(number, address(number), "a"));
    }

    private SimulatedEtcd running(int node) {
        return Objects.requireNonNull(machine(node).etcd);
    }

    private void pass(long millis) {
        long until = time.now() + millis;
        time.after(millis, () -> {});
        while (time.step(until)) {
            // Runs all events up to that time.
        }
    }

    @Override
    String start(int node, String state, List<Integer> list) {
        SimulatedInstance machine = machine(node);
        machine.peersFile = "ETCD_INITIAL_CLUSTER_STATE=" + state + "\nETCD_NAME=n" + node + "\nETCD_INITIAL_CLUSTER=\""
                + initialCluster(list) + "\"\n";
        if (launcher.start(machine).isPresent()) {
            return "ends";
        }
        pass(PATIENCE);
        SimulatedEtcd process = machine.etcd;
        return process == null ? "ends" : process.ready ? "serves" : "forms";
    }

    @Override
    void kill(int node) {
        etcd.kill(running(node));
    }

    @Override
    void wipe(int node) {
        machine(node).data = null;
    }

    @Override
    String change(int via, MembershipChange change) {
        CompletableFuture<List<Member>> answer = api.change(running(via), change, Optional.empty(), time.now() + 8_000);
        pass(8_000);
        if (!answer.isDone()) {
            return "hangs";
        }
        return answer.handle((_, failure) -> failure == null
                        ? "done"
                        : String.valueOf(EtcdException.of(failure).getMessage()).replace("etcdserver: ", ""))
                .join();
    }

    @Override
    String write(int via) {
        CompletableFuture<Entry> answer = api.write(running(via), keys -> keys.write(Map.of("key", "value")));
        pass(4_000);
        return answer.isDone() ? "done" : "fails";
    }

    @Override
    String cluster(int via) {
        return running(via).disk.cluster.toString();
    }

    @Override
    List<Member> members(int via) {
        return running(via).disk.members();
    }

    @Override
    String awaitExit(int node) {
        pass(PATIENCE);
        return machine(node).etcd == null ? "ended" : "runs";
    }

    @Override
    void awaitConnected() {
        pass(EtcdModel.CONNECTED_AFTER);
    }
}
