package io.etcdaws.backup.restore.rules.stages;

import io.etcdaws.model.etcd.ClusterId;
import java.time.Duration;
import java.util.Optional;

/**
 * Holds what earlier runs of a restore have left on this node's disk.
 *
 * @param damaged whether there is a record that cannot be read
 * @param prepared the cluster of the restored data that is not in place yet; empty if that data is damaged
 * @param present the cluster of the data that is in place, also if its log has yet to move to its own directory
 * @param sincePlaced the time since the data was put in place, or empty if the record is not at that stage
 */
public record RestoreDiskState(
        Optional<RestoreRecord> record,
        boolean damaged,
        Optional<ClusterId> prepared,
        Optional<ClusterId> present,
        Optional<Duration> sincePlaced) {
    Optional<RestoreRecord> recordOf(ClusterId cluster) {
        return record.filter(it -> it.cluster().equals(cluster));
    }
}
