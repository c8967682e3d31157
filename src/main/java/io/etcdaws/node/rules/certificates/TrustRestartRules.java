package io.etcdaws.node.rules.certificates;

import java.util.Optional;
import java.util.Set;

/** Decides whether a change of the authority requires a restart of this node's etcd. */
public final class TrustRestartRules {
    private TrustRestartRules() {}

    /**
     * A node whose certificate still works gets its new key only while etcd is stopped, so that key requires a restart.
     *
     * @param trust empty if etcd is not active, or if clients and members share one signer
     * @param signers those that etcd should trust
     */
    public static boolean isNeeded(boolean awaitsNewKey, Optional<EtcdTrust> trust, Set<String> signers) {
        return awaitsNewKey || trust.filter(it -> it.needsRestart(signers)).isPresent();
    }
}
