package io.etcdaws.management;

import io.etcdaws.model.Address;
import io.etcdaws.model.PeerState;
import java.util.concurrent.CompletionStage;

/** Probes this node's own etcd. */
@FunctionalInterface
public interface OwnEtcd {
    /** Does not block. */
    CompletionStage<PeerState> probe(Address self);
}
