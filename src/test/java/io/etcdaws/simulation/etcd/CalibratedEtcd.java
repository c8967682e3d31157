package io.etcdaws.simulation.etcd;

import io.etcdaws.model.MembershipChange;
import io.etcdaws.model.etcd.HostAddress;
import io.etcdaws.model.etcd.Member;
import io.etcdaws.model.etcd.PeerUrl;
import java.util.List;
import java.util.stream.Collectors;

/**
 * A real or modelled etcd for the calibration stories. Nodes are numbered from 1. Both implementations return the same
 * short answers.
 */
abstract class CalibratedEtcd implements AutoCloseable {
    /** How long a process may take to serve or to exit, in milliseconds. */
    static final long PATIENCE = 6_500;

    private final int story;

    CalibratedEtcd(int story) {
        this.story = story;
    }

    /** Starts a node. Returns {@code serves}, {@code forms} if it waits for others, or {@code ends} if it exits. */
    abstract String start(int node, String state, List<Integer> list);

    abstract void kill(int node);

    /** Deletes a stopped node's data. */
    abstract void wipe(int node);

    /** Changes the members through a node. Returns {@code done}, {@code hangs}, or etcd's refusal. */
    abstract String change(int via, MembershipChange change);

    /** Writes a key: {@code done} or {@code fails}. */
    abstract String write(int via);

    abstract String cluster(int via);

    abstract List<Member> members(int via);

    /** Waits for a node's process to exit. Returns {@code runs} or {@code ended}. */
    abstract String awaitExit(int node);

    /** Waits until node 1 considers the other members connected. */
    abstract void awaitConnected();

    @Override
    public void close() {}

    String add(int via, int node, boolean learner) {
        return change(via, new MembershipChange.Add(peer(node), learner));
    }

    String remove(int via, int node) {
        return change(via, new MembershipChange.Remove(member(via, node)));
    }

    String promote(int via, int node) {
        return change(via, new MembershipChange.Promote(member(via, node)));
    }

    private Member member(int via, int node) {
        return members(via).stream()
                .filter(it -> it.isAt(address(node)))
                .findFirst()
                .orElseThrow();
    }

    String countMembers(int via) {
        List<Member> members = members(via);
        return members.size() + " members, "
                + members.stream().filter(Member::learner).count() + " learners";
    }

    /** Each story has its own addresses. */
    HostAddress address(int node) {
        return HostAddress.parse(
                "127.%s.%s.%s".formatted(System.getProperty("lab.network", "100"), 230 + story, 10 + node));
    }

    PeerUrl peer(int node) {
        return PeerUrl.of("http", address(node), 2380);
    }

    String initialCluster(List<Integer> nodes) {
        return nodes.stream().map(node -> "n" + node + "=" + peer(node)).collect(Collectors.joining(","));
    }
}
