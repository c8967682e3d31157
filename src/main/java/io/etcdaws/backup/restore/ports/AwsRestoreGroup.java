package io.etcdaws.backup.restore.ports;

import io.etcdaws.membership.ClusterAccess;
import io.etcdaws.model.ClusterTag;
import io.etcdaws.model.Observation;
import io.etcdaws.model.RecordChange;
import io.etcdaws.model.aws.Instance;
import io.etcdaws.model.aws.InstanceId;
import io.etcdaws.model.aws.LifecycleTransition;
import io.etcdaws.platform.CommandFailedException;
import java.util.Map;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Observes and tags the real group for a restore. */
record AwsRestoreGroup(ClusterAccess cluster) implements RestorePorts.Aws {
    private static final Logger log = LoggerFactory.getLogger(AwsRestoreGroup.class);

    /**
     * Observes the group, and delays the termination of this instance if it waits at a hook. Periodic mode cannot do that while a command decides
     * about etcd.
     */
    @Override
    public Observation observe() throws CommandFailedException {
        Observation seen = cluster.observe();
        if (seen.waitsAt(LifecycleTransition.TERMINATING)) {
            try {
                cluster.callAws(
                        actions -> actions.hold(seen.self(), seen.group().name(), LifecycleTransition.TERMINATING));
            } catch (CommandFailedException e) {
                log.warn("cannot delay the termination of this instance: {}", e.getMessage());
            }
        }
        return seen;
    }

    @Override
    public void writeTag(ClusterTag tag, Observation seen) throws CommandFailedException {
        cluster.callAws(actions -> actions.write(seen.self(), seen.group().name(), RecordChange.of(tag)));
    }

    @Override
    public Map<InstanceId, Instance> lookUp(Set<InstanceId> ids, Observation seen) throws CommandFailedException {
        return cluster.lookUp(seen.self(), ids);
    }
}
