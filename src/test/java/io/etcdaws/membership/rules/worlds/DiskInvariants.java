package io.etcdaws.membership.rules.worlds;

import io.etcdaws.membership.rules.Decisions;
import io.etcdaws.membership.rules.decision.Decision;
import io.etcdaws.membership.rules.decision.Decision.ChangeMembership;
import io.etcdaws.membership.rules.decision.Decision.CompleteLifecycle;
import io.etcdaws.membership.rules.decision.Decision.HoldLifecycle;
import io.etcdaws.membership.rules.decision.Decision.KeepPeersFile;
import io.etcdaws.membership.rules.decision.Decision.Refuse;
import io.etcdaws.membership.rules.decision.Decision.SetAside;
import io.etcdaws.membership.rules.decision.Decision.StopEtcd;
import io.etcdaws.membership.rules.decision.Decision.Wait;
import io.etcdaws.membership.rules.decision.Decision.WriteTag;
import io.etcdaws.membership.rules.decision.Rule;
import io.etcdaws.model.ClusterTag;
import io.etcdaws.model.ClusterTag.PendingRestore;
import io.etcdaws.model.DataDirectory.Content;
import io.etcdaws.model.DataDirectory.Identity;
import io.etcdaws.model.Observation;
import io.etcdaws.model.PeerState;
import io.etcdaws.model.PeerState.HoldsData;
import io.etcdaws.model.PeerState.MemberWithData;
import io.etcdaws.model.PeerState.NotServing;
import io.etcdaws.model.PeerState.Serving;
import io.etcdaws.model.aws.InstanceId;
import io.etcdaws.model.aws.LifecycleTransition;
import io.etcdaws.model.aws.TerminationNotice;
import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.model.etcd.Member;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The {@link Invariants} about data that must not start, data that must not be lost, and restores. */
final class DiskInvariants {
    private final World world;
    private final Decision decision;
    private final Rule rule;
    private final InstanceId self;
    private final Content content;
    private final Optional<Identity> ids;
    private final Optional<ClusterTag> tag;
    private final PeerState ownEtcd;
    private final boolean periodic;
    private final boolean terminating;
    private final boolean stopped;
    private final boolean starts;

    /** The restore of another cluster than the one that serves, or that this node belongs to. */
    private final Optional<PendingRestore> restore;

    private final List<String> broken = new ArrayList<>();

    private DiskInvariants(World world, Decision decision) {
        Observation seen = world.seen;
        this.world = world;
        this.decision = decision;
        this.rule = decision.reason().rule();
        this.self = seen.self().id();
        this.content = seen.dataDirectory().content();
        this.ids = seen.dataDirectory().identity();
        this.tag = seen.group().clusterTag();
        this.ownEtcd = world.etcdAt(seen.self().address());
        this.periodic = world.policy.periodic().isPresent();
        this.terminating = seen.process().lifecycle().notice().stream()
                .anyMatch(it -> it.kind() != TerminationNotice.Kind.AT_RISK);
        this.stopped = ownEtcd instanceof NotServing;
        this.starts =
                decision instanceof KeepPeersFile || Decisions.content(decision).isPresent();
        this.restore =
                tag.flatMap(ClusterTag::restore).filter(_ -> !taggedClusterServes() && !belongsToTaggedCluster());
    }

    static List<String> brokenBy(Decision decision, World world) {
        DiskInvariants all = new DiskInvariants(world, decision);
        all.checkDataWithoutLog();
        boolean unreadable =
                world.seen.dataDirectory().ownerNote().whyUnreadable().isPresent();
        all.require(
                "exactly an unreadable note is refused as such",
                unreadable == (all.rule == Rule.REFUSE_UNKNOWN_FORMAT && decision instanceof Refuse));
        all.checkCopies();
        all.checkOldData();
        all.checkSecondCluster();
        all.checkGivingUp();
        all.checkTermination();
        all.require("only a pending restore decides", all.rule != Rule.RESTORE_SNAPSHOT || all.restore.isPresent());
        all.restore.ifPresent(all::checkRestore);
        return all.broken;
    }

    private void require(String invariant, boolean holds) {
        if (!holds) {
            broken.add(invariant);
        }
    }

    private void checkDataWithoutLog() {
        boolean refused = rule == Rule.REFUSE_DATA_WITHOUT_LOG;
        if (content == Content.WITHOUT_LOG) {
            require("data without a log never starts", !starts);
            require("data without a log is refused", terminating || restore.isPresent() || refused);
        }
        require(
                "only data without a log is refused as such",
                !refused || (content == Content.WITHOUT_LOG && decision instanceof Refuse));
    }

    private void checkCopies() {
        boolean copy = isCopy();
        boolean refused = rule == Rule.REFUSE_COPIED_DATA;
        require("a copy never starts", !(copy && starts));
        require("only a copy is refused as one", !refused || copy || hasTwinWithQuorum());
        if (!terminating && restore.isEmpty()) {
            require("a copy is refused", !copy || refused);
            require(
                    "periodic mode stops the twin without quorum",
                    !(periodic && hasTwinWithQuorum()) || decision instanceof StopEtcd);
        }
    }

    private void checkOldData() {
        boolean replaced = isReplaced();
        boolean removed = isRemoved();
        require("data of a replaced cluster never starts", !(replaced && starts));
        require("data of a removed member never starts", !(removed && starts));
        require("only such data is old", rule != Rule.SET_ASIDE_OLD_DATA || replaced || removed);
        if ((replaced ? hasReplacement() : removed) && !terminating && restore.isEmpty() && !isCopy()) {
            require(
                    "old data makes room",
                    periodic ? stopped || decision instanceof StopEtcd : !stopped || decision instanceof SetAside);
        }
    }

    private void checkSecondCluster() {
        if (isAloneBesideTaggedCluster() && !isReplaced()) {
            require("a second cluster never starts", !starts);
            require(
                    "periodic mode stops a second cluster",
                    !(periodic && ownEtcd instanceof Serving) || decision instanceof StopEtcd);
        }
        require(
                "only untagged data beside another cluster, running or tagged, is a second one",
                rule != Rule.REFUSE_SECOND_CLUSTER
                        || ids.filter(it -> !isTagged(it.cluster())
                                        && (tag.filter(other -> !other.forming())
                                                        .isPresent()
                                                || !Set.of(it.cluster()).containsAll(world.clustersInGroup())))
                                .isPresent());
    }

    /** Whether the tagged cluster has quorum, and no other node runs the cluster of this data. */
    private boolean isAloneBesideTaggedCluster() {
        return world.withQuorum.stream().anyMatch(this::isTagged)
                && ids.filter(it -> !isTagged(it.cluster())
                                && listsOf(it.cluster()).count() == (ownEtcd instanceof MemberWithData ? 1 : 0))
                        .isPresent();
    }

    private void checkGivingUp() {
        if (decision instanceof SetAside) {
            require("data moves only in one-shot mode, while etcd is stopped", !periodic && stopped);
            require(
                    "data moves only if it has a successor",
                    content == Content.HOLDS_DATA && (hasSuccessor() || mustYield()));
        }
        if (decision instanceof StopEtcd) {
            require("only periodic mode stops etcd", periodic && !stopped);
            require(
                    "etcd is stopped only if it has a successor or a twin, or is a second cluster",
                    hasSuccessor() || mustYield() || hasTwinWithQuorum() || isAloneBesideTaggedCluster());
        }
    }

    private void checkTermination() {
        boolean terminates = decision instanceof CompleteLifecycle complete
                && complete.transition() == LifecycleTransition.TERMINATING;
        boolean hasData = content == Content.HOLDS_DATA || content == Content.WITHOUT_LOG;
        if (terminates && hasData && !isCopy() && world.seen.group().desiredCapacity() > 0) {
            boolean otherCluster =
                    ids.filter(it -> !world.withQuorum.contains(it.cluster())).isPresent();
            require(
                    "data is terminated only if its cluster or a successor has quorum",
                    world.withQuorum.size() == 1 && (!otherCluster || isReplaced()));
        }
    }

    private void checkRestore(PendingRestore pending) {
        boolean here = pending.on().equals(self);
        boolean confirmed = pending.fenced().contains(self);
        boolean clean = content == Content.EMPTY && stopped;
        require("no other data starts during a restore", !starts);
        require(
                "only a node that has confirmed may leave during a restore",
                !(decision instanceof ChangeMembership) || (terminating && confirmed));
        if (decision instanceof WriteTag write && write.tag().restore().isEmpty()) {
            Set<ClusterId> named = Set.of(ClusterId.parseHex(write.tag().cluster()));
            boolean wasReplaced =
                    tag.orElseThrow().replaced().contains(write.tag().cluster());
            require(
                    "a restore is cancelled only for the old cluster with quorum",
                    !pending.replace() && wasReplaced && world.withQuorum.equals(named));
        } else if (decision instanceof WriteTag write) {
            require("only another node without data and etcd confirms", !here && clean);
            require("a confirmation changes nothing else", write.tag().equals(confirmedBySelf(pending)));
        }
        if (mustYield()) {
            require("a node without data and etcd confirms", confirmed || !clean || decision instanceof WriteTag);
            boolean mayMove = content == Content.HOLDS_DATA && !isCopy();
            require(
                    "data makes room for a restore",
                    !mayMove
                            || (periodic
                                    ? stopped || decision instanceof StopEtcd
                                    : !stopped || decision instanceof SetAside));
        } else if (here && !(decision instanceof WriteTag)) {
            require("the restoring node waits", decision instanceof Wait || decision instanceof HoldLifecycle);
        }
    }

    private ClusterTag confirmedBySelf(PendingRestore pending) {
        ClusterTag before = tag.orElseThrow();
        List<InstanceId> fenced =
                Stream.concat(pending.fenced().stream(), Stream.of(self)).toList();
        return new ClusterTag(
                before.cluster(),
                before.replaced(),
                true,
                Optional.of(new PendingRestore(pending.on(), fenced, pending.replace())));
    }

    /** Whether another node restores. A cluster with quorum yields only to {@code --replace}. */
    private boolean mustYield() {
        return restore.filter(it -> !it.on().equals(self) && (it.replace() || world.withQuorum.isEmpty()))
                .isPresent();
    }

    /** Whether the note, an answer or a member list shows that the data belongs to another instance. */
    private boolean isCopy() {
        return isNotedElsewhere()
                || ids.filter(it ->
                                (stopped && world.answersElsewhere(it).findAny().isPresent()) || isListedElsewhere(it))
                        .isPresent();
    }

    private boolean isNotedElsewhere() {
        return world.seen
                .dataDirectory()
                .writtenOn()
                .filter(on -> !on.equals(self))
                .isPresent();
    }

    /** The disk of a terminated instance may have been moved here. It is needed unless its cluster has quorum. */
    private boolean isListedElsewhere(Identity data) {
        return listsOf(data.cluster())
                .flatMap(List::stream)
                .filter(member -> member.id().equals(data.member()))
                .filter(member ->
                        member.name().startsWith("i-") && !member.name().equals(self.value()))
                .anyMatch(member -> !world.isProvenGone(member) || hasReliableList(data.cluster()));
    }

    private Stream<List<Member>> listsOf(ClusterId cluster) {
        return world.peers(MemberWithData.class).stream()
                .filter(peer -> peer.cluster().equals(cluster))
                .map(MemberWithData::members);
    }

    /** Whether only this cluster has quorum, and its leader or most of its voters answer. */
    private boolean hasReliableList(ClusterId cluster) {
        List<Serving> healthy = World.healthyPeers(world.seen)
                .filter(peer -> peer.cluster().equals(cluster))
                .toList();
        Set<List<Member>> ofLeaders =
                healthy.stream().filter(Serving::leads).map(Serving::members).collect(Collectors.toSet());
        return world.withQuorum.equals(Set.of(cluster))
                && (ofLeaders.size() == 1
                        || 2 * world.countHealthyAnywhere(world.voters, cluster) > world.voters.size());
    }

    /** Whether this node's etcd has no quorum, while the member of its data has quorum on another instance. */
    private boolean hasTwinWithQuorum() {
        boolean noQuorum = ownEtcd instanceof HoldsData || (ownEtcd instanceof Serving serving && !serving.healthy());
        return noQuorum && ids.stream().flatMap(world::answersElsewhere).anyMatch(Serving::healthy);
    }

    private boolean isReplaced() {
        return ids.filter(data -> tag.stream()
                        .anyMatch(it -> it.replaced().contains(data.cluster().toString())
                                || (it.restore().isPresent() && !isTagged(data.cluster()))))
                .isPresent();
    }

    private boolean isRemoved() {
        return ids.filter(data -> hasReliableList(data.cluster())
                        && world.members.stream()
                                .noneMatch(member -> member.id().equals(data.member())))
                .isPresent();
    }

    /** Whether a cluster goes on without the data: its own, or a replacement. */
    private boolean hasSuccessor() {
        return isRemoved() || (isReplaced() && hasReplacement());
    }

    /** Whether the tagged cluster serves, or is forming with this node. */
    private boolean hasReplacement() {
        return world.withQuorum.stream().anyMatch(it -> isTagged(it) && hasReliableList(it))
                || world.peers(PeerState.Forming.class).stream().anyMatch(this::awaitsThisNode);
    }

    private boolean awaitsThisNode(PeerState.Forming peer) {
        return isTagged(peer.cluster()) && peer.members().stream().anyMatch(world::isSelf);
    }

    private boolean taggedClusterServes() {
        return world.withQuorum.size() == 1 && world.withQuorum.stream().allMatch(this::isTagged);
    }

    private boolean belongsToTaggedCluster() {
        Optional<ClusterId> ofEtcd =
                ownEtcd instanceof Serving serving ? Optional.of(serving.cluster()) : Optional.empty();
        return ids.filter(_ -> !isNotedElsewhere())
                .map(Identity::cluster)
                .or(() -> ofEtcd)
                .filter(this::isTagged)
                .isPresent();
    }

    private boolean isTagged(ClusterId cluster) {
        return tag.filter(it -> it.cluster().equals(cluster.toString())).isPresent();
    }
}
