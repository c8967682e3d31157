package io.etcdaws.membership.rules.advice;

import io.etcdaws.membership.rules.decision.Decision;
import io.etcdaws.membership.rules.decision.Rule;
import io.etcdaws.model.ClusterView;
import io.etcdaws.model.Observation;
import io.etcdaws.model.ObservationText;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The members whose peer ports say that they run, although their client ports give no usable answer. Their cluster may be healthy, so
 * nobody must be advised to give it up.
 *
 * @param evidence what each of them answers
 */
public record ClientPortFailures(List<String> evidence) {
    public static final String FIX =
            "keep the cluster, and let this node read etcd's client port. If its answer names no cause, check that the port is open, and"
                    + " etcd.client-port, etcd.client-scheme, etcd.tls.* and etcd.username. If etcd runs with"
                    + " --listen-client-http-urls, set etcd.client-http-port to that port";

    /** Returns the members that run but cannot be read, or empty if there are none. */
    public static Optional<ClientPortFailures> in(Observation observation) {
        List<String> evidence = observation.peers().entrySet().stream()
                .filter(peer -> peer.getValue().runsUnreadably())
                .sorted(Map.Entry.comparingByKey())
                .map(peer -> peer.getKey() + " " + peer.getValue().describe())
                .toList();
        return evidence.isEmpty() ? Optional.empty() : Optional.of(new ClientPortFailures(evidence));
    }

    /** Returns whether these members alone can be a quorum of this many voters. */
    public boolean mayBeQuorumOf(int voters) {
        return evidence.size() >= ClusterView.quorumOf(voters);
    }

    public String why() {
        return "etcd runs on " + ObservationText.count(evidence.size(), "node")
                + ", but this node cannot read its client port: " + evidence.getFirst();
    }

    public Decision.Wait await(Rule rule) {
        return Decision.Wait.untilSafe("a readable answer of etcd", FIX, rule.because(why(), evidence));
    }
}
