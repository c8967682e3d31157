package io.etcdaws.membership.rules;

import io.etcdaws.membership.rules.data.SetAsideDataRules;
import io.etcdaws.membership.rules.decision.Decision;
import io.etcdaws.membership.rules.decision.Decision.AboutPeersFile;
import io.etcdaws.membership.rules.decision.Decision.KeepPeersFile;
import io.etcdaws.membership.rules.decision.Decision.Refuse;
import io.etcdaws.membership.rules.decision.Decision.WritePeersFile;
import io.etcdaws.membership.rules.decision.DecisionReason;
import io.etcdaws.membership.rules.decision.Rule;
import io.etcdaws.membership.rules.initial.InitialClusterBuilder;
import io.etcdaws.membership.rules.start.StartFacts;
import io.etcdaws.membership.rules.start.StartVerdict;
import io.etcdaws.model.DataDirectory;
import io.etcdaws.model.DecisionPolicy;
import io.etcdaws.model.EarlierStart;
import io.etcdaws.model.Observation;
import io.etcdaws.model.ObservationText;
import io.etcdaws.model.PeersFileState;
import io.etcdaws.model.advice.ExternalCommand;
import io.etcdaws.model.advice.Fix;
import io.etcdaws.model.aws.InstanceId;
import io.etcdaws.model.etcd.InitialCluster;
import io.etcdaws.model.etcd.PeerUrl;
import java.util.List;
import java.util.Optional;

/**
 * Starts etcd with this node's own data (rule {@code start-with-own-data}).
 *
 * <p>The node asks no other node first unless a guard of the {@link StartGate} needs that, so a cluster recovers by itself after a power failure.
 */
public final class StartWithOwnDataRules {
    public static final String FIX_WITHOUT_LOG =
            "if etcd keeps its log in another directory, set etcd.wal-dir (ETCD_WAL_DIR). If that is not mounted,"
                    + " also in the container of etcd-aws, mount it. If the log is lost, move etcd's member directory away; the node then"
                    + " joins as a new member";

    private StartWithOwnDataRules() {}

    /** Starts etcd before any peer was asked. Returns empty if too little is known about this node to write its peers file. */
    static Optional<AboutPeersFile> decide(StartFacts facts, DecisionPolicy policy) {
        String flag = SetAsideDataRules.isGivenUp(facts.data(), policy)
                ? ". --force-empty-cluster has no effect here. " + SetAsideDataRules.TO_GIVE_UP
                : "";
        DecisionReason reason = Rule.START_WITH_OWN_DATA.because(
                "this node has its own data, so etcd starts with it" + flag, ObservationText.ownData(facts.data()));
        return facts.files().peersFile() == PeersFileState.CURRENT
                ? Optional.of(new KeepPeersFile(reason))
                : toRestart(facts, policy).map(content -> new WritePeersFile(content, reason));
    }

    /**
     * Returns the peers file for a restart. If only the settings have changed, the file keeps its members. That needs no metadata, and keeps the peer
     * URL at which the other members reach this one.
     */
    private static Optional<InitialCluster> toRestart(StartFacts facts, DecisionPolicy policy) {
        EarlierStart earlier = facts.earlier();
        return earlier.peersFile()
                .filter(file -> facts.instance().map(InstanceId::value).equals(Optional.of(file.name())))
                .filter(file -> facts.node().stream().allMatch(it -> file.mayLeadTo(it.address(), earlier.ownHosts())))
                .map(InitialClusterBuilder::toRestart)
                .or(() -> facts.node().map(node -> InitialClusterBuilder.toRestart(node, facts.data(), policy)));
    }

    /**
     * Returns a warning if the peers file of a member with data has another peer port or scheme than the settings. The settings alone must not
     * move a member: the others would still call its old URL, and could lose their quorum.
     */
    public static Optional<String> describeOtherPeerUrl(InitialCluster file, DecisionPolicy policy) {
        List<PeerUrl> own = file.ownPeerUrls();
        if (own.isEmpty()
                || policy.tlsStage().isPresent()
                || own.stream().anyMatch(url -> url.differsOnlyInHost(policy.peerUrl(url.host())))) {
            return Optional.empty();
        }
        PeerUrl configured = policy.peerUrl(own.getFirst().host());
        Fix toChange = Fix.of(
                        "To change it, replace MEMBER_ID with the id of this member",
                        ExternalCommand.setPeerUrl(configured.toString()))
                .then("then delete the peers file, and restart etcd");
        return Optional.of(
                "etcd.peer-scheme and etcd.peer-port give the peer URL " + configured + ", but the peers file keeps "
                        + own.getFirst()
                        + ", because the other members may only know that one. " + toChange);
    }

    static StartVerdict guardLog(StartFacts facts) {
        if (facts.data().content() != DataDirectory.Content.WITHOUT_LOG) {
            return StartVerdict.allows();
        }
        return new StartVerdict.Forbids(new Refuse(
                FIX_WITHOUT_LOG,
                Rule.REFUSE_DATA_WITHOUT_LOG.because(
                        "the data on this node has no write-ahead log, so etcd would lose acknowledged writes")));
    }

    static Decision decide(String why, Observation observation, DecisionPolicy policy) {
        String usual = observation.dataDirectory().holdsData()
                ? "etcd can start with the data on this node"
                : "etcd may have data here that etcd-aws cannot see";
        DecisionReason reason = Rule.START_WITH_OWN_DATA.because(
                RebuildMemberRules.describeStart(observation).orElse(usual) + "; " + why);
        // An old file may say `new`. If the data is not visible, it may be lost, and members without data could form a
        // second cluster.
        return observation.files().peersFile() == PeersFileState.CURRENT
                        && observation.dataDirectory().holdsData()
                ? new KeepPeersFile(reason)
                : new WritePeersFile(InitialClusterBuilder.toRestart(observation, policy), reason);
    }
}
