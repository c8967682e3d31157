package io.etcdaws.membership.round.ports;

import io.etcdaws.model.aws.LocalNode;
import java.util.concurrent.CompletionStage;

/** Says whether the volumes with etcd's data outlive this instance. Both calls can be repeated. */
public interface DataVolumes {
    /** Does nothing if the group has no terminate hook, because no node could release a volume in time. */
    CompletionStage<?> keep(LocalNode node, String group);

    /** Undoes only what {@link #keep} has done on this instance. A volume that the operator keeps stays. */
    CompletionStage<?> release(LocalNode node);
}
