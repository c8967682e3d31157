package io.etcdaws.model;

import io.etcdaws.model.etcd.HostAddress;
import io.etcdaws.model.etcd.InitialCluster;
import io.etcdaws.model.etcd.StartNote;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;

/**
 * What the earlier starts of etcd on this node have left beside the data.
 *
 * @param peersFile the cluster that the peers file describes
 * @param ownHosts the addresses in this node's peer URLs that a network interface of this machine has
 * @param failed whether etcd has exited soon after its last start
 * @param runs whether etcd is known to be running still. Only the reading before the first round looks
 * @param refusal see {@link StartNote.Kind#REFUSED}
 */
public record EarlierStart(
        Optional<InitialCluster> peersFile,
        Set<HostAddress> ownHosts,
        boolean failed,
        boolean runs,
        Optional<Founding> founding,
        Optional<StartNote> refusal) {
    public static final EarlierStart NONE =
            new EarlierStart(Optional.empty(), Set.of(), false, false, Optional.empty(), Optional.empty());

    /**
     * This node was let start a voter for the first time.
     *
     * @param untouched whether the data directory shows no sign that etcd has become a member since
     * @param recent whether that was less than {@link #RECENT} ago
     */
    public record Founding(StartNote note, boolean untouched, boolean recent) {
        /** Long enough for a reboot. */
        public static final Duration RECENT = Duration.ofMinutes(15);
    }

    public boolean listsOthers() {
        return peersFile.filter(InitialCluster::listsOthers).isPresent();
    }
}
