package io.etcdaws.health.server;

import io.etcdaws.model.PeerState;
import io.etcdaws.model.etcd.HostAddress;
import java.util.concurrent.CompletionStage;

/** Probes this node's own etcd. */
@FunctionalInterface
public interface LocalEtcdProber {
    /** Does not block. */
    CompletionStage<PeerState> probe(HostAddress self);
}
