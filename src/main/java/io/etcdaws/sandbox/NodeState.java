package io.etcdaws.sandbox;

import io.etcdaws.sandbox.NodeStatus.ReportedRound;
import io.etcdaws.sandbox.SandboxStatePoller.EtcdStatus;
import io.etcdaws.sandbox.aws.EmulatedInstance;
import io.etcdaws.sandbox.machine.SandboxMachine.EtcdState;
import java.util.Optional;

/**
 * The state of one node.
 *
 * @param etcd empty if the instance does not run
 * @param starts counts the starts of etcd-aws, each of which numbers its rounds from 1
 */
record NodeState(
        EmulatedInstance instance,
        Optional<EtcdState> etcd,
        boolean isolated,
        Optional<MemberState> member,
        int starts,
        NodeStatus status,
        Optional<EtcdStatus> etcdStatus) {
    Optional<ReportedRound> latest() {
        return status.rounds().stream().reduce((_, newer) -> newer);
    }

    boolean etcdIs(EtcdState state) {
        return etcd.orElse(EtcdState.DOWN) == state;
    }

    /** Whether its machine runs. */
    boolean runs() {
        return etcd.isPresent() && !isLost();
    }

    boolean isVoter() {
        return member.filter(MemberState::isVoter).isPresent();
    }

    boolean leads() {
        return member.filter(MemberState::leader).isPresent();
    }

    /** Whether it is a voter that can be reached. */
    boolean serves() {
        return !isolated && etcdIs(EtcdState.RUNS) && isVoter();
    }

    /** Whether etcd refuses writes, because a database is full. */
    boolean isFull() {
        return etcdStatus
                .filter(it -> String.valueOf(it.errors()).contains("NOSPACE"))
                .isPresent();
    }

    /** Whether the instance is gone, and the group has not noticed it yet. */
    boolean isLost() {
        return !instance.inService() && instance.lifecycle().equals("InService");
    }

    String name() {
        return "node " + instance.number();
    }
}
