package io.etcdaws.sandbox;

import io.etcdaws.sandbox.Machine.EtcdState;
import io.etcdaws.sandbox.NodeSight.PastRound;
import io.etcdaws.sandbox.aws.CloudInstance;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;

/** Sample sandbox states for tests. */
final class Sights {
    /** Gives each sample round a higher number. */
    private static final AtomicLong ROUNDS = new AtomicLong();

    private Sights() {}

    static CloudInstance instance(int number, String lifecycle) {
        return new CloudInstance(number, "127.77.0." + number, "us-east-1a", lifecycle, "running", Instant.EPOCH);
    }

    /** A node in service whose program has nothing to do. */
    static NodeSight node(int number, boolean leads) {
        return node(number, EtcdState.RUNS, leads, "no change needed", "every member is a healthy voter");
    }

    static NodeSight node(int number, EtcdState etcd, boolean leads, String decision, String why) {
        CloudInstance instance = instance(number, "InService");
        boolean converged = decision.startsWith("no change");
        String rule = converged ? "no-change-needed" : "remove-dead-member";
        return new NodeSight(
                instance,
                Optional.of(etcd),
                false,
                Optional.of(new MemberSight("a" + number, instance.id(), instance.address(), false, leads)),
                List.of(new PastRound(1, ROUNDS.incrementAndGet(), rule, decision, why, List.of("a fact"), converged)),
                NodeSight.Report.NONE);
    }

    /** A node that has no member yet, or whose programs do not answer. */
    static NodeSight silent(int number, String lifecycle, Optional<EtcdState> etcd) {
        return new NodeSight(
                instance(number, lifecycle), etcd, false, Optional.empty(), List.of(), NodeSight.Report.NONE);
    }

    static Sight of(NodeSight... nodes) {
        return new Sight("sandbox", 3, false, List.of(nodes), List.of());
    }

    static Sight converged() {
        return of(node(1, true), node(2, false), node(3, false));
    }
}
