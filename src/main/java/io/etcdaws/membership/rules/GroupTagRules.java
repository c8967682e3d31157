package io.etcdaws.membership.rules;

import io.etcdaws.membership.rules.decision.Decision;
import io.etcdaws.membership.rules.decision.Decision.WritePeersFile;
import io.etcdaws.membership.rules.decision.Decision.WriteTag;
import io.etcdaws.membership.rules.decision.Rule;
import io.etcdaws.membership.rules.initial.InitialClusterBuilder;
import io.etcdaws.membership.rules.marks.MarkRules;
import io.etcdaws.model.ClusterFinder;
import io.etcdaws.model.ClusterTag;
import io.etcdaws.model.DecisionPolicy;
import io.etcdaws.model.Observation;
import io.etcdaws.model.ObservationText;
import io.etcdaws.model.OwnMemberFinder;
import io.etcdaws.model.PeerState;
import io.etcdaws.model.advice.Fix;
import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.model.etcd.InitialCluster;
import io.etcdaws.model.etcd.Member;
import io.etcdaws.model.tag.FoundersTag;
import io.etcdaws.model.tag.MemberMark;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Says which tag the group must get before a decision is carried out. The tag announces a cluster before the first peers file that can form it. Nobody
 * may see that cluster serve, because one-shot mode exits before etcd starts. So an announced cluster may have data, and {@link FounderRules} lets only
 * its founders form it.
 */
public record GroupTagRules(Observation observation, DecisionPolicy policy) {
    /** Returns whether etcd forms a cluster after this decision. The decision then depends on its tag. */
    public static boolean founds(Decision decision) {
        return decision instanceof WritePeersFile && decision.reason().rule() == Rule.FORM_NEW_CLUSTER;
    }

    /** Returns whether this node has noted its founding in vain, because AWS has refused to announce the cluster. */
    public static boolean endsFounding(Observation seen, Decision decision) {
        return decision instanceof Decision.Refuse
                && decision.reason().rule() == Rule.FORM_NEW_CLUSTER
                && seen.tagRefusal().isPresent();
    }

    public Optional<WriteTag> tagBefore(Decision decision) {
        if (observation.tagRefusal().isPresent()) {
            return Optional.empty();
        }
        return announcement(decision)
                .map(tag -> new WriteTag(tag, decision.reason()))
                .or(() -> ofServingCluster(decision));
    }

    /** Returns the mark that the group must get before this decision lets a voter start for the first time, or empty for any other decision. */
    public Optional<MemberMark> markBefore(Decision decision) {
        if (decision instanceof WritePeersFile && decision.reason().rule() == Rule.START_AS_ADDED_MEMBER) {
            return observation
                    .clusters()
                    .view()
                    .flatMap(view -> OwnMemberFinder.in(view, observation)
                            .filter(Member::voter)
                            .map(own -> new MarkRules(observation).beforeStartAs(own, view)));
        }
        return foundedBy(decision)
                .map(cluster -> MemberMark.beforeStart(observation.self().id(), cluster, Optional.empty()));
    }

    /** Returns the list that must be beside the tag before that announces the cluster of this decision, unless it is there already. */
    public Optional<FoundersTag> foundersBefore(Decision decision) {
        return decision instanceof WritePeersFile write && foundedBy(decision).isPresent()
                ? Optional.of(FoundersTag.of(write.content()))
                        .filter(it -> !it.equals(observation.group().record().founders()))
                : Optional.empty();
    }

    /** Returns the id under which the tag announces the cluster that this decision forms. */
    private Optional<ClusterId> foundedBy(Decision decision) {
        return announcement(decision)
                .or(() -> announced().filter(_ -> founds(decision)))
                .map(tag -> ClusterId.parseHex(tag.cluster()));
    }

    /** Returns the tag that announces a cluster, unless the operator has given that cluster up. Operators may know a first cluster by another id. */
    Optional<ClusterTag> announced() {
        return observation
                .group()
                .record()
                .cluster()
                .filter(tag -> tag.forming() && tag.restore().isEmpty())
                .filter(tag -> tag.namesOnlyFounders()
                        ? policy.bootstrap().givenUp().isEmpty()
                        : !policy.givesUp(tag.cluster()));
    }

    /** Returns the cluster that the new one replaces. */
    Optional<String> predecessor() {
        return announced()
                .map(ClusterTag::predecessor)
                .orElseGet(() -> policy.bootstrap().givenUp());
    }

    /**
     * Returns the tagged cluster if {@code --force-empty-cluster} names no cluster. That form of the flag applies to this node only, and leaves the
     * tag as it is: the flag may have been forgotten in a unit, and must not make other nodes set their data aside.
     */
    Optional<String> overruledCluster() {
        return observation
                .tag()
                .filter(it -> !it.forming() && policy.bootstrap().overrulesTag())
                .map(ClusterTag::cluster);
    }

    /** Returns the id that announces these founders. It depends on their instance ids, even if the peers file has no token. */
    ClusterId idOf(List<InitialCluster.Entry> founders) {
        return InitialClusterBuilder.idOf(InitialClusterBuilder.toForm(founders, observation, policy, predecessor()));
    }

    /**
     * Returns whether an etcd waits for a cluster that the operator has given up, under its own id or under the one that announced it. The replacement
     * may have the same founders, but the tag names it.
     */
    boolean isGivenUp(PeerState.Forming peer) {
        List<InitialCluster.Entry> founders = peer.members().stream()
                .flatMap(it -> it.peerUrlTexts().stream().map(url -> new InitialCluster.Entry(it.name(), url)))
                .toList();
        InitialCluster first = InitialClusterBuilder.toForm(founders, observation, policy, Optional.empty());
        boolean isTagged =
                observation.tag().filter(tag -> tag.names(peer.cluster())).isPresent();
        return isGivenUp(peer.cluster()) || (!isTagged && isGivenUp(InitialClusterBuilder.idOf(first)));
    }

    private boolean isGivenUp(ClusterId id) {
        return policy.givesUp(id.toString())
                || observation.tag().filter(tag -> tag.replaces(id)).isPresent();
    }

    private Optional<ClusterTag> announcement(Decision decision) {
        boolean stays = policy.bootstrap().overrulesTag()
                ? overruledCluster().isPresent()
                : announced().isPresent();
        if (!(decision instanceof WritePeersFile write) || !founds(decision) || stays) {
            return Optional.empty();
        }
        ClusterId id = idOf(write.content().entries());
        ClusterTag tag = predecessor()
                .map(old ->
                        observation.tag().orElseGet(() -> ClusterTag.parse(old)).formingInstead(id, old))
                .orElseGet(() -> ClusterTag.ofFounders(id));
        return Optional.of(tag).filter(_ -> announced().stream().noneMatch(it -> it.names(id)));
    }

    /** Returns the decision, or a refusal if it would form a cluster that the tag cannot announce. */
    Decision requireAnnouncement(Decision decision) {
        ClusterTag tag = announcement(decision).orElse(null);
        if (tag != null && !tag.isReadable()) {
            return new Decision.Refuse(
                    "give --force-empty-cluster the id of the lost cluster",
                    Rule.FORM_NEW_CLUSTER.because("no node could read a tag that names "
                            + ObservationText.quoted(predecessor().orElse(""))));
        }
        if (tag == null
                || observation.tagRefusal().isEmpty()
                || policy.bootstrap().overrulesTag()) {
            return decision;
        }
        return new Decision.Refuse(
                Fix.of(ObservationText.toAllowTag(observation.tagRefusal().get()))
                        .then(
                                "the role needs autoscaling:CreateOrUpdateTags. Or set the group's tag (group.cluster-tag) to \""
                                        + tag + "\"")
                        .then(
                                "to form the cluster without a tag, run one-shot mode with --force-empty-cluster on each node"),
                Rule.FORM_NEW_CLUSTER.because(
                        "a cluster forms only after the group's tag announces it, because later nodes could otherwise form an empty cluster in its place"));
    }

    /** Periodic mode has the rule {@code tag-group} instead. A node with other data tags only a cluster beside which that data is refused. */
    private Optional<WriteTag> ofServingCluster(Decision decision) {
        if (policy.periodic().isPresent()
                || policy.role() == DecisionPolicy.Role.PROXY
                || decision instanceof WriteTag) {
            return Optional.empty();
        }
        Optional<ClusterTag> before = observation.tag();
        return observation
                .clusters()
                .serving()
                .filter(id -> before.stream()
                        .allMatch(it -> it.forming() && it.restore().isEmpty() && !it.replaces(id)))
                .filter(id -> !policy.givesUp(id.toString())
                        && ClusterFinder.clustersOfTheGroup(observation).equals(Set.of(id)))
                .filter(id -> observation.dataDirectory().cluster().stream().allMatch(id::equals)
                        || SecondClusterRules.isBesideGroupsCluster(observation, policy))
                .map(id -> new WriteTag(
                        before.map(it -> it.served(id)).orElseGet(() -> ClusterTag.of(id)),
                        Rule.TAG_GROUP.because("the cluster has quorum, and no tag of the group names it yet")));
    }
}
