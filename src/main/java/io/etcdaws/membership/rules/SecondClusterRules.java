package io.etcdaws.membership.rules;

import io.etcdaws.membership.rules.decision.Decision;
import io.etcdaws.membership.rules.decision.DecisionReason;
import io.etcdaws.membership.rules.decision.Rule;
import io.etcdaws.membership.rules.initial.BootstrapIdCalculator;
import io.etcdaws.membership.rules.start.StartFacts;
import io.etcdaws.membership.rules.start.StartVerdict;
import io.etcdaws.membership.rules.start.StartVerdict.Need;
import io.etcdaws.model.ClusterFinder;
import io.etcdaws.model.ClusterTag;
import io.etcdaws.model.ClusterView;
import io.etcdaws.model.DataDirectory.Identity;
import io.etcdaws.model.DecisionPolicy;
import io.etcdaws.model.Observation;
import io.etcdaws.model.ObservationText;
import io.etcdaws.model.ObservedFiles;
import io.etcdaws.model.OwnMemberFinder;
import io.etcdaws.model.PeerState;
import io.etcdaws.model.ScalingGroup;
import io.etcdaws.model.advice.EtcdAwsCommand;
import io.etcdaws.model.advice.Fix;
import io.etcdaws.model.check.Finding;
import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.model.etcd.EtcdConfigFile;
import io.etcdaws.model.etcd.EtcdConfigFile.Source;
import io.etcdaws.model.etcd.Member;
import io.etcdaws.model.read.ReadResult.Absent;
import io.etcdaws.model.read.ReadResult.Known;
import io.etcdaws.model.read.ReadResult.Unreadable;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Keeps an etcd down whose cluster is not the group's (rule {@code refuse-second-cluster} in docs/reference/rules.md). Its data stays where it
 * is.
 *
 * <p>Disputed data starts only on proof. Data is disputed if the tag names another cluster, if it has etcd's default ids in a group of several, or
 * if an earlier run has refused it.
 *
 * <p>Limit: data that no run has refused yet can start while the node cannot read the group's tag. While all members are down, new nodes can join that
 * cluster. Periodic mode can stop only an etcd that uses the directory in {@code etcd.data-dir}.
 */
public record SecondClusterRules(Identity own, Observation observation) {

    private static final String COPY = "/var/tmp/second-cluster.db";

    private static final Fix WAYS_OUT = Fix.of(
                    "to join the group's cluster, move etcd's member directory away, and start etcd")
            .then(
                    "to replace the group's data with this data, copy member/snap/db to " + COPY
                            + ", and restore that file",
                    EtcdAwsCommand.replaceWithFile(COPY));

    static StartVerdict guard(StartFacts facts, DecisionPolicy policy) {
        return facts.data()
                .identity()
                .map(own -> requireProof(own, facts))
                .orElse(StartVerdict.allows())
                .then(() -> facts.checkRound(seen -> decide(seen, policy)));
    }

    /** Asks for the peers if the disk or the tag gives a reason to doubt that this data is the group's. */
    private static StartVerdict requireProof(Identity own, StartFacts facts) {
        return switch (facts.tag().filter(ClusterTag::hasId)) {
            case Known(var tag) ->
                tag.names(own.cluster())
                        ? doubtDefaultIds(facts, Need.PEERS_IF_POSSIBLE)
                        : facts.require(Need.PEERS, "the group's tag names another cluster than that of this data");
            case Absent() -> doubtUntagged(own, facts, Need.PEERS_IF_POSSIBLE);
            // Only the tag shows that the data is not from a restore by hand.
            // After a failed start, the round asks for it.
            case Unreadable<?> _ ->
                doubtUntagged(own, facts, facts.earlier().failed() ? Need.PEERS_IF_POSSIBLE : Need.TAG_PATIENTLY);
        };
    }

    private static StartVerdict doubtUntagged(Identity own, StartFacts facts, Need ofSoleFounder) {
        if (wasRefused(facts.files())) {
            return facts.require(Need.PEERS, "an earlier run has refused this data");
        }
        boolean mayBeStray = facts.earlier().listsOthers() && BootstrapIdCalculator.isSoleFounder(own);
        return doubtDefaultIds(facts, Need.PEERS)
                .then(() -> mayBeStray
                        ? facts.require(ofSoleFounder, "the data may belong to another cluster than the group's")
                        : StartVerdict.allows());
    }

    private static StartVerdict doubtDefaultIds(StartFacts facts, Need need) {
        return BootstrapIdCalculator.areDefaults(facts.data())
                        && facts.group().filter(it -> sizeOf(it) > 1).isPresent()
                ? facts.require(need, "the data has etcd's default ids, which another instance may have, too")
                : StartVerdict.allows();
    }

    /** Returns the cluster that a note must name after this decision, so that a later start does not depend on who answers. */
    public static Optional<ClusterId> toNote(StartFacts facts, Decision decision) {
        return facts.data()
                .cluster()
                .filter(_ -> decision.reason().rule() == Rule.REFUSE_SECOND_CLUSTER && !wasRefused(facts.files()));
    }

    private static boolean wasRefused(ObservedFiles files) {
        return files.earlier()
                .refusal()
                .filter(note -> note.mayConcern(files.dataDirectory().cluster()))
                .isPresent();
    }

    static boolean isBesideGroupsCluster(Observation observation, DecisionPolicy policy) {
        return of(observation, policy)
                .flatMap(SecondClusterRules::besideGroupsCluster)
                .isPresent();
    }

    private static Optional<Decision> decide(Observation observation, DecisionPolicy policy) {
        return of(observation, policy).flatMap(it -> it.find().map(found -> it.keepDown(found, policy)));
    }

    public static Optional<Finding> condition(Observation observation, DecisionPolicy policy) {
        return of(observation, policy)
                .flatMap(SecondClusterRules::find)
                .or(() -> observation
                        .files()
                        .nextStart()
                        .configFile()
                        .filter(file -> file.source() == Source.UNIT)
                        .map(file -> new Finding(
                                Finding.Kind.SECOND_CLUSTER,
                                file.finding()
                                        + ". That file has no initial-cluster, so etcd forms a cluster of its own",
                                file.fix())));
    }

    /**
     * Returns the check for this node's data, or empty if there is no data or the tag accounts for it. Earlier rules decide about the
     * data of a replaced cluster.
     */
    private static Optional<SecondClusterRules> of(Observation observation, DecisionPolicy policy) {
        boolean overruled = policy.bootstrap().overrulesTag()
                || observation.tag().stream().anyMatch(tag -> policy.givesUp(tag.cluster()));
        return observation
                .dataDirectory()
                .identity()
                .filter(own -> observation.tag().stream()
                        .noneMatch(tag -> tag.names(own.cluster()) || tag.replaces(own.cluster())))
                .filter(_ -> !overruled || BootstrapIdCalculator.areDefaults(observation.dataDirectory()))
                .map(own -> new SecondClusterRules(own, observation));
    }

    private Optional<Finding> find() {
        return besideGroupsCluster()
                .or(this::formedAgainstDecision)
                .map(why -> new Finding(
                        Finding.Kind.SECOND_CLUSTER,
                        why + configFile().map(file -> ". " + file.finding()).orElse(""),
                        WAYS_OUT.after(configFile()
                                .map(file -> file.fix() + ". Then, ")
                                .orElse(""))))
                .or(this::disputedWithoutProof);
    }

    /** Returns a finding if the data is disputed, and nothing proves that it is the group's. That no other cluster answers proves nothing. */
    private Optional<Finding> disputedWithoutProof() {
        boolean servesWithoutIt = others().anyMatch(peer -> peer.cluster().equals(own.cluster())
                && peer instanceof PeerState.Serving serving
                && serving.apartFromAlarm().healthy());
        if (etcdRuns()
                || servesWithoutIt
                || othersIn(own.cluster()) + 1 >= ClusterView.quorumOf(sizeOf(observation.group()))) {
            return Optional.empty();
        }
        Fix toAccept = Fix.of(
                "only if this node has the group's data, set the group's tag (group.cluster-tag) to " + own.cluster());
        return findDispute()
                .map(why -> new Finding(
                        Finding.Kind.SECOND_CLUSTER,
                        "the data on this node belongs to cluster " + own.cluster() + ", " + why,
                        WAYS_OUT.then(toAccept)));
    }

    private Optional<String> findDispute() {
        if (BootstrapIdCalculator.areDefaults(observation.dataDirectory())) {
            return Optional.of(
                    "which etcd forms without options, as when a package starts it. Each node with such data would serve a cluster of its own");
        }
        return observation
                .tag()
                .filter(tag -> tag.hasId() && !tag.forming())
                .map(tag -> "but the group's tag names cluster " + tag.cluster() + ", whose members may only be down")
                .or(() -> Optional.of("which an earlier run has refused as a second cluster")
                        .filter(_ -> wasRefused(observation.files())));
    }

    /** The first instance to boot may be the only one that AWS lists. */
    private static int sizeOf(ScalingGroup group) {
        return Math.max(group.instances().size(), group.desiredInstances());
    }

    /**
     * Returns why this node's data would serve beside the group's cluster, or empty. A cluster on most instances is never stopped,
     * because the tag may be outdated.
     */
    private Optional<String> besideGroupsCluster() {
        if (isMostOfGroup(othersIn(own.cluster()) + 1)) {
            return Optional.empty();
        }
        return others().filter(peer -> !peer.cluster().equals(own.cluster()) && isOfGroup(peer) && mayServe(peer))
                .findFirst()
                .map(peer -> "the data on this node belongs to cluster " + own.cluster()
                        + ", which would accept writes beside the group's cluster " + peer.cluster());
    }

    /** Returns whether a peer belongs to the group's cluster. Without a tag, the evidence is enough to refuse a start, but not to stop an etcd. */
    private boolean isOfGroup(PeerState.MemberWithData peer) {
        return observation
                .tag()
                .filter(ClusterTag::hasId)
                .map(tag -> tag.names(peer.cluster()))
                .orElseGet(() -> !etcdRuns()
                        && isMostOfGroup(othersIn(peer.cluster()))
                        && peer.members().stream()
                                .anyMatch(member -> member.started() && OwnMemberFinder.isHere(member, observation)));
    }

    /** Returns whether a peer's cluster serves, or may only be electing a leader. An election must not let this node's data start. */
    private boolean mayServe(PeerState.MemberWithData peer) {
        int voters = (int) peer.members().stream().filter(Member::voter).count();
        return (peer instanceof PeerState.Serving serving
                        && serving.apartFromAlarm().healthy())
                || (!etcdRuns() && voters > 0 && othersIn(peer.cluster()) >= ClusterView.quorumOf(voters));
    }

    /** Returns a finding if etcd has formed a cluster alone, against the peers file. In a new group, each node would form a cluster of its own. */
    private Optional<String> formedAgainstDecision() {
        return configFile()
                .filter(file -> file.firstStart() && BootstrapIdCalculator.isSoleFounder(own))
                .map(_ -> "etcd on this node has formed cluster " + own.cluster()
                        + " alone, although the peers file lists other members");
    }

    private Decision keepDown(Finding found, DecisionPolicy policy) {
        DecisionReason reason = Rule.REFUSE_SECOND_CLUSTER.because(
                found.message(), ObservationText.ownData(observation.dataDirectory()));
        if (policy.periodic().isPresent() && etcdRuns()) {
            return new Decision.StopEtcd(reason);
        }
        // After a refusal the rounds slow down, and would notice a new start later.
        return observation.isSettled()
                ? Decision.Wait.untilSafe("an operator to decide about this node's data", found.fix(), reason)
                : new Decision.Refuse(found.fix(), reason);
    }

    /** Returns whether an etcd runs with this node's data. With its own configuration file, etcd may listen where no probe finds it. */
    private boolean etcdRuns() {
        return ClusterFinder.clusterOf(observation.ownEtcd()).equals(Optional.of(own.cluster()))
                || configFile().filter(file -> file.source() == Source.PROCESS).isPresent();
    }

    private Stream<PeerState.MemberWithData> others() {
        return observation
                .otherInstances()
                .flatMap(it -> it.address().stream())
                .distinct()
                .filter(address -> !address.equals(observation.self().address()))
                .flatMap(address -> observation.peers().get(address) instanceof PeerState.MemberWithData peer
                        ? Stream.of(peer)
                        : Stream.empty());
    }

    private Optional<EtcdConfigFile> configFile() {
        return observation.files().nextStart().configFile();
    }

    private long othersIn(ClusterId cluster) {
        return others().filter(peer -> peer.cluster().equals(cluster)).count();
    }

    private boolean isMostOfGroup(long instances) {
        return instances >= ClusterView.quorumOf(observation.group().instances().size());
    }
}
