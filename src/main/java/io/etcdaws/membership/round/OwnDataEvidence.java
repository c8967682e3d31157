package io.etcdaws.membership.round;

import io.etcdaws.membership.round.ports.LocalFiles.Contents;
import io.etcdaws.membership.round.ports.ReconcilerPorts;
import io.etcdaws.membership.rules.StartWithOwnDataRules;
import io.etcdaws.membership.rules.decision.Decision;
import io.etcdaws.membership.rules.decision.Rule;
import io.etcdaws.membership.rules.settings.ForcedStartRules;
import io.etcdaws.membership.rules.settings.HarmfulStartRules;
import io.etcdaws.model.ClusterTag;
import io.etcdaws.model.PeersFileState;
import io.etcdaws.model.ScalingGroup;
import io.etcdaws.model.aws.InstanceId;
import io.etcdaws.model.aws.LocalNode;
import io.etcdaws.model.etcd.InitialCluster;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Holds what a node knows for a start with its own data, without asking any peer. {@link StartWithOwnDataRules} decides about that start.
 * {@code group} is empty if AWS has not described it yet.
 */
record OwnDataEvidence(Contents files, Optional<ScalingGroup> group) {
    private static final Logger log = LoggerFactory.getLogger(OwnDataEvidence.class);

    /** Holds a decision about the start of etcd. The instance is known from the metadata, or else from the hardware. */
    record Start(Decision decision, InstanceId instance, OwnDataEvidence evidence) {}

    /** Decides about the start without asking a peer, or returns empty if this node has no data or must ask its peers first. */
    Optional<Start> decideWithoutPeers(Optional<LocalNode> self, ReconcilerPorts ports) {
        Optional<String> doubt = StartWithOwnDataRules.findDoubt(
                        files.dataDirectory(), files.storedCluster(), files.etcdEndedEarly(), group)
                .or(() -> ports.isPeriodic() ? Optional.empty() : HarmfulStartRules.findDoubt(files.nextStart()));
        Optional<StartWithOwnDataRules.Known> known =
                known(self, doubt).filter(it -> it.data().holdsData());
        Optional<Start> start = known.flatMap(it -> decide(it, ports));
        // Periodic mode does not log this, because etcd is usually running already.
        if (start.isEmpty() && !ports.isPeriodic()) {
            known.flatMap(StartWithOwnDataRules::whyPeersAreAsked)
                    .ifPresent(why -> log.info(
                            "this node needs AWS to ask its peers before etcd starts: {} (rule {})",
                            why,
                            Rule.START_WITH_OWN_DATA));
        }
        return start;
    }

    /**
     * Decides about the start after AWS or the metadata has failed. The peers cannot be asked then, so a mere doubt about the data no longer keeps etcd down. Returns empty if the start is
     * still not known to be safe.
     */
    Optional<Start> decideAfter(RunResult failure, Optional<LocalNode> self, ReconcilerPorts ports) {
        Optional<Start> start = known(self, Optional.empty()).flatMap(it -> decide(it, ports));
        if (start.isPresent()) {
            log.warn("this node cannot ask its peers: {}", failure.message());
        }
        return start;
    }

    private Optional<Start> decide(StartWithOwnDataRules.Known known, ReconcilerPorts ports) {
        Optional<Decision.Refuse> forced =
                ports.isPeriodic() ? Optional.empty() : ForcedStartRules.refuseAsNoted(files.nextStart(), known.data());
        return StartWithOwnDataRules.decideWithoutPeers(known, ports.policy())
                .map(decision -> decision instanceof Decision.Refuse || forced.isEmpty() ? decision : forced.get())
                .map(decision -> new Start(decision, known.self(), this));
    }

    /** Collects the facts for the rule, or returns empty if neither the metadata nor the hardware names this instance. */
    private Optional<StartWithOwnDataRules.Known> known(Optional<LocalNode> self, Optional<String> doubt) {
        return self.map(LocalNode::id).or(files::machine).map(instance -> {
            PeersFileState peersFile = self.map(files::peersFileOf).orElseGet(() -> files.peersFileOf(instance));
            Optional<ClusterTag> tag = group.flatMap(ScalingGroup::clusterTag);
            Optional<InitialCluster> stored =
                    self.map(LocalNode::address).map(files::storedClusterAt).orElseGet(files::storedCluster);
            return new StartWithOwnDataRules.Known(
                    instance, self, files.dataDirectory(), peersFile, stored, tag, doubt);
        });
    }
}
