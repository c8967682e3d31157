package io.etcdaws.model;

import io.etcdaws.model.etcd.HostAddress;
import io.etcdaws.model.etcd.PeerUrl;
import io.etcdaws.model.tag.TlsStage;
import java.time.Duration;
import java.util.Optional;

/**
 * The settings that influence decisions. {@code application.conf} explains them.
 *
 * @param tlsStage empty if no command has changed the TLS of this node
 * @param periodic the settings of periodic mode; empty in other modes
 */
public record DecisionPolicy(
        Role role,
        Membership membership,
        Bootstrap bootstrap,
        String peerScheme,
        int peerPort,
        Optional<TlsStage> tlsStage,
        Optional<Periodic> periodic) {
    /**
     * How members join and leave.
     *
     * @param rebuilds whether a member with bad data is rebuilt
     */
    public record Membership(JoinAs joinAs, Duration removeAfter, Duration confirmAfter, boolean rebuilds) {
        /** Returns for how long a failure warns of the next one. The failures of a member that stays unhealthy are up to that far apart. */
        public Duration stableAfter() {
            return removeAfter.multipliedBy(3);
        }
    }

    /**
     * When and how a new cluster forms.
     *
     * @param givenUp the cluster that {@code --force-empty-cluster} gives up
     * @param overrulesTag whether {@code --force-empty-cluster} names no cluster. The group's tag then does not keep this node from forming one
     * @param uniqueToken whether etcd has no token of its own, so that the peers file may always set one
     * @param restoreFrom the backup with which a new group begins
     * @param waitsIfBackupExists whether a group without a tag forms no empty cluster while its backup has an earlier one
     */
    public record Bootstrap(
            Duration stableMargin,
            Optional<String> givenUp,
            boolean overrulesTag,
            String clusterToken,
            boolean uniqueToken,
            Optional<RestoreFrom> restoreFrom,
            boolean waitsIfBackupExists) {}

    /**
     * The settings of periodic mode.
     *
     * @param takeOverAfter how long a change may be due before the next node makes it
     */
    public record Periodic(Duration learnerTimeout, Duration replaceTimeout, Duration takeOverAfter) {}

    /** The URL of a backup, and whether its restore runs with {@code --accept-data-loss}. */
    public record RestoreFrom(String url, boolean acceptsLoss) {}

    public enum Role {
        MEMBER,
        /** Not a member; only follows the members. */
        PROXY
    }

    public enum JoinAs {
        /** As a voter if that is safe, otherwise as a learner. */
        AUTO,
        VOTER,
        LEARNER
    }

    public DecisionPolicy withoutPeriodicRules() {
        return new DecisionPolicy(role, membership, bootstrap, peerScheme, peerPort, tlsStage, Optional.empty());
    }

    public PeerUrl peerUrl(HostAddress address) {
        return PeerUrl.of(peerScheme, address, peerPort);
    }

    public boolean givesUp(String cluster) {
        return bootstrap.givenUp().equals(Optional.of(cluster));
    }
}
