package io.etcdaws.platform.aws;

import io.etcdaws.model.ScalingGroup;
import io.etcdaws.model.aws.Instance;
import io.etcdaws.model.aws.InstanceId;
import io.etcdaws.model.aws.LocalNode;
import io.etcdaws.model.etcd.HostAddress;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;

/** Reads the group and instances from AWS. One attempt each; failures are {@link AwsCallException}s. */
public interface GroupSource {
    /** The group of this instance, or the configured group of a proxy. */
    CompletionStage<ScalingGroup> scan(LocalNode node);

    /** Reads the group's tags and desired capacity, without its instances. That is enough for a node with its own data. */
    CompletionStage<ScalingGroup> glance(LocalNode node);

    /** Reads the group again with one call, and reuses the earlier answer of EC2. Empty if a full scan is needed. */
    CompletionStage<Optional<ScalingGroup>> rescan(LocalNode node, ScalingGroup known);

    /** Looks up instances in EC2, also outside the group. */
    CompletionStage<Instances> lookUp(LocalNode node, Set<InstanceId> ids, Set<HostAddress> addresses);

    /**
     * The result of a look-up, without lifecycle states.
     *
     * @param byId every requested id; {@link io.etcdaws.model.aws.InstanceState#NOT_FOUND} if EC2 does not know it
     * @param byAddress only the addresses that belong to an instance
     * @param unanswered the addresses for which EC2 has failed to answer
     */
    record Instances(
            Map<InstanceId, Instance> byId, Map<HostAddress, Instance> byAddress, Set<HostAddress> unanswered) {
        public Instances {
            byId = Map.copyOf(byId);
            byAddress = Map.copyOf(byAddress);
            unanswered = Set.copyOf(unanswered);
        }

        public Instances(Map<InstanceId, Instance> byId, Map<HostAddress, Instance> byAddress) {
            this(byId, byAddress, Set.of());
        }
    }
}
