package io.etcdaws.model;

import io.etcdaws.model.aws.InstanceSighting;
import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.model.etcd.MemberId;
import io.etcdaws.model.tag.OperatorPause;
import java.util.Map;
import java.util.Optional;

/**
 * The part of an {@link Observation} that also depends on earlier rounds. The observer owns it.
 *
 * @param sightings what EC2 says about the instance of each member, and since when
 * @param clusterSeen the first cluster whose members this process has seen in the group
 * @param pause the pause that is in effect
 */
public record ObservedHistory(
        GroupStability stability,
        Map<MemberId, InstanceSighting> sightings,
        Optional<ClusterId> clusterSeen,
        Optional<OperatorPause> pause,
        PeriodicWaits waits) {
    public ObservedHistory {
        sightings = Map.copyOf(sightings);
    }
}
