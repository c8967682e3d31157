package io.etcdaws.remote.rules;

import io.etcdaws.model.aws.InstanceId;
import io.etcdaws.model.etcd.ClusterId;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;

/**
 * What one node sees.
 *
 * @param group that of its cluster, which is another one for a proxy
 * @param roles of the instances whose etcd is healthy
 * @param cluster the one whose data the node has
 * @param revision of that data
 * @param urls of all members
 */
public record NodeSurvey(
        InstanceId by,
        String group,
        Map<InstanceId, Role> roles,
        Optional<ClusterId> cluster,
        OptionalLong revision,
        Set<String> urls) {
    /** In the order in which the members are visited. */
    public enum Role {
        UNHEALTHY,
        LEARNER,
        FOLLOWER,
        LEADER
    }

    public Role roleOf(InstanceId instance) {
        return roles.getOrDefault(instance, Role.UNHEALTHY);
    }
}
