package io.etcdaws.tls.rules;

import io.etcdaws.model.ClusterView;
import io.etcdaws.model.ScalingGroup;
import io.etcdaws.model.etcd.HostAddress;
import io.etcdaws.model.etcd.MemberId;
import io.etcdaws.model.read.ReadResult;
import io.etcdaws.model.tag.TlsStage;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * What one node knows about the TLS of its cluster.
 *
 * @param member the one that serves on this node
 * @param faults why the connections of a member are not as the member list says. Health does not show that
 * @param authenticates whether etcd's authentication is on. Absent on a node without certificates
 */
public record TlsFacts(
        Node node,
        HostAddress self,
        Optional<MemberId> member,
        ScalingGroup group,
        Optional<ClusterView> view,
        Map<MemberId, Fault> faults,
        ReadResult<Boolean> authenticates) {
    /**
     * This node.
     *
     * @param stage that of its settings
     * @param isMember whether it has the data of a member
     * @param names the DNS names of its certificate
     */
    public record Node(TlsStage stage, boolean isMember, boolean isOfStack, List<String> names) {}

    /** {@code ofListener} says that the member does not answer at its listed peer URL. */
    public record Fault(String why, boolean ofListener) {}
}
