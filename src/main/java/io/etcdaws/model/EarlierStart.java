package io.etcdaws.model;

import io.etcdaws.model.etcd.HostAddress;
import io.etcdaws.model.etcd.InitialCluster;
import java.util.Optional;
import java.util.Set;

/**
 * What the last start of etcd on this node has left beside the data.
 *
 * @param peersFile the cluster that the peers file describes
 * @param ownHosts the addresses in this node's peer URLs that a network interface of this machine has
 * @param failed whether etcd has exited soon after that start
 * @param runs whether etcd is known to be running still
 */
public record EarlierStart(
        Optional<InitialCluster> peersFile, Set<HostAddress> ownHosts, boolean failed, boolean runs) {
    public static final EarlierStart NONE = new EarlierStart(Optional.empty(), Set.of(), false, false);

    public boolean listsOthers() {
        return peersFile.filter(InitialCluster::listsOthers).isPresent();
    }
}
