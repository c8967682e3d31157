package io.etcdaws.membership.rules;

import io.etcdaws.membership.rules.advice.IpFamilyMismatch;
import io.etcdaws.membership.rules.advice.NodeFaultAdvice;
import io.etcdaws.membership.rules.change.DeadMemberRemovalRules;
import io.etcdaws.membership.rules.change.DeadMemberRemovalRules.Verdict;
import io.etcdaws.membership.rules.change.LearnerRules;
import io.etcdaws.membership.rules.change.QuorumRules;
import io.etcdaws.membership.rules.change.UnusablePeerUrl;
import io.etcdaws.membership.rules.decision.Decision;
import io.etcdaws.membership.rules.decision.Decision.ChangeMembership;
import io.etcdaws.membership.rules.decision.Decision.Refuse;
import io.etcdaws.membership.rules.decision.Decision.Wait;
import io.etcdaws.membership.rules.decision.DecisionReason;
import io.etcdaws.membership.rules.decision.Rule;
import io.etcdaws.membership.rules.lifecycle.JoinEligibilityRules;
import io.etcdaws.membership.rules.lifecycle.TlsStageJoinRules;
import io.etcdaws.membership.rules.marks.MarkRules;
import io.etcdaws.model.ClusterFinder;
import io.etcdaws.model.ClusterView;
import io.etcdaws.model.DecisionPolicy;
import io.etcdaws.model.DecisionPolicy.JoinAs;
import io.etcdaws.model.FoundClusters;
import io.etcdaws.model.MembershipChange.Add;
import io.etcdaws.model.MembershipChange.Promote;
import io.etcdaws.model.Observation;
import io.etcdaws.model.ObservationText;
import io.etcdaws.model.OwnMemberFinder;
import io.etcdaws.model.PeerState;
import io.etcdaws.model.PeerState.Api;
import io.etcdaws.model.PeerState.NotServing;
import io.etcdaws.model.PeerState.Serving;
import io.etcdaws.model.PeerState.Silent;
import io.etcdaws.model.ScalingGroup;
import io.etcdaws.model.advice.ExternalCommand;
import io.etcdaws.model.advice.Fix;
import io.etcdaws.model.aws.InstanceSighting;
import io.etcdaws.model.aws.LifecycleState;
import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.model.etcd.EtcdVersion;
import io.etcdaws.model.etcd.Member;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Joins a cluster with quorum (rule {@code join-cluster} in docs/reference/rules.md).
 *
 * <p>Limit: nodes join one at a time. If etcd does not start on a joining node, the other new nodes wait until its learner is removed, or its voter's instance ends.
 */
record JoinClusterRules(ClusterView view, Observation observation, DecisionPolicy policy) {
    static Decision decide(ClusterView view, Observation observation, DecisionPolicy policy) {
        JoinClusterRules joinClusterRules = new JoinClusterRules(view, observation, policy);
        return joinClusterRules
                .checkAdmission()
                .or(joinClusterRules::removeDeadMember)
                .or(joinClusterRules::promoteReadyLearner)
                .or(joinClusterRules::removeStuckLearner)
                .or(joinClusterRules::waitForOtherJoins)
                .or(joinClusterRules::waitForUsablePeerUrl)
                .orElseGet(joinClusterRules::add);
    }

    private Optional<Decision> checkAdmission() {
        if (observation.dataDirectory().holdsData()) {
            return Optional.of(new Refuse(
                    "if etcd keeps its write-ahead log in another directory, set etcd.wal-dir. Otherwise move etcd's"
                            + " member directory away; the node then joins as a new member",
                    reason("the cluster does not list this node, and the member id of the data on its disk cannot be"
                            + " read")));
        }
        return JoinEligibilityRules.ofSelf(observation, Rule.JOIN_CLUSTER)
                .or(() -> TlsStageJoinRules.ofSelf(view, observation, policy, Rule.JOIN_CLUSTER))
                .or(() -> LeaveClusterRules.waitIfSpare(view, observation))
                .or(this::waitForOwnEtcd)
                .or(this::waitOnStandby)
                .or(this::waitForOneCluster)
                .or(this::waitForTaggedCluster)
                .or(this::waitForIpFamily)
                .or(this::waitForDiskSpace);
    }

    /**
     * Waits if the leader's database does not fit on this node's disk. The leader would send it again and again. An unknown figure keeps no
     * node out, and neither does the disk of a directory that etcd may not use.
     */
    private Optional<Decision> waitForDiskSpace() {
        long database = view.databaseOfLeader().size();
        return observation
                .examination()
                .freeSpace()
                .filter(free -> observation.dataDirectory().isEmpty() && database > 0 && !free.fits(database))
                .map(free -> Wait.untilSafe(
                        "more disk space",
                        "enlarge the volume with etcd's data directory, also in the launch template, or delete files"
                                + " there that you do not need. The node then joins by itself",
                        reason("the disk of etcd's data directory has " + ObservationText.size(free.bytes())
                                + " free, but the leader's database has " + ObservationText.size(database)
                                + (free.hasLog()
                                        ? ", and the write-ahead log needs another "
                                                + ObservationText.size(free.neededFor(0))
                                        : ""))));
    }

    /** On standby, only a start of etcd joins. An operator may have stopped etcd, and a member that never starts blocks other nodes. */
    private Optional<Decision> waitOnStandby() {
        boolean onStandby =
                observation.lifecycle().filter(LifecycleState::isStandby).isPresent();
        return onStandby && periodic() && observation.isSettled()
                ? Optional.of(Wait.forOthers(
                        "a start of etcd, or the end of the standby",
                        reason("this instance is on standby, and its etcd does not run")))
                : Optional.empty();
    }

    /**
     * Waits if the cluster uses the other IP family. The members might not reach the new member, which would then keep all other nodes from joining.
     */
    private Optional<Decision> waitForIpFamily() {
        return IpFamilyMismatch.ofCluster(view, observation)
                .map(it -> Wait.untilSafe("an address in the IP family of the cluster", it.fix(), reason(it.text())));
    }

    private Optional<Decision> waitForOwnEtcd() {
        PeerState here = observation.ownEtcd();
        if (here instanceof NotServing || here.equals(Silent.NOT_ASKED)) {
            return Optional.empty();
        }
        if (observation.isOwnEtcdSilent() && !observation.ownEtcdHangs()) {
            return Optional.of(Wait.untilSafe(
                    "proof that no etcd runs on this node",
                    NodeFaultAdvice.FIX_FOR_OWN_SILENCE,
                    Rule.JOIN_CLUSTER.because(
                            "the cluster does not list this node, and it is unknown whether another etcd runs here",
                            here.describe())));
        }
        String why = "the cluster does not list this node, but another etcd already runs here";
        return Optional.of(Wait.untilSafe(
                "etcd on this node to stop",
                "stop etcd on this node, rename the directory member in its data directory, and start it again",
                Rule.JOIN_CLUSTER.because(why, here.describe())));
    }

    /** Waits if the group also has members of another cluster, because the cluster with quorum may have been started by mistake. */
    private Optional<Decision> waitForOneCluster() {
        Set<ClusterId> clusters = ClusterFinder.clustersOfTheGroup(observation);
        if (clusters.stream().allMatch(view.id()::equals)) {
            return Optional.empty();
        }
        String why = "cluster " + view.id() + " serves, but the group also has members of another cluster";
        return Optional.of(Wait.untilSafe(
                "one cluster with quorum",
                FoundClusters.FIX_FOR_SEVERAL,
                Rule.SEVERAL_CLUSTERS.because(why, ObservationText.peers(observation))));
    }

    /** Waits if the tag names another cluster and the group is incomplete, because the answer of AWS may lack the instances of the tagged cluster. */
    private Optional<Decision> waitForTaggedCluster() {
        ScalingGroup group = observation.group();
        return group.clusterTag()
                .filter(tag -> group.lacksInstances() && !tag.forming() && !tag.names(view.id()))
                .filter(tag -> !policy.givesUp(tag.cluster()))
                .map(tag -> Wait.untilSafe(
                        "cluster " + tag.cluster() + " to serve",
                        ObservationText.toChangeTag(tag, view.id()),
                        Rule.SEVERAL_CLUSTERS.because(ObservationText.tagDiffers(tag, view.id()))));
    }

    private Optional<Decision> removeDeadMember() {
        String remark = ", and this node cannot join while the member is listed";
        return DeadMemberRemovalRules.removeFirst(
                        view.members(), view, observation, policy, Rule.REMOVE_DEAD_MEMBER, remark)
                .map(Decision.class::cast)
                .or(this::waitForDeadMembers);
    }

    private Optional<Decision> waitForDeadMembers() {
        List<Verdict> pending = view.members().stream()
                .map(member -> DeadMemberRemovalRules.judge(member, view, observation, policy))
                .filter(verdict -> verdict.kind() != Verdict.Kind.STAYS)
                .toList();
        if (pending.isEmpty()) {
            return Optional.empty();
        }
        List<String> until = pending.stream().map(Verdict::text).toList();
        String waitingFor = String.join("; ", until);
        DecisionReason reason =
                Rule.REMOVE_DEAD_MEMBER.because("dead members must be removed before this node can join", until);
        boolean onlyTime = pending.stream().allMatch(verdict -> verdict.kind() == Verdict.Kind.WAIT_FOR_TIME);
        return Optional.of(onlyTime ? Wait.forTime(waitingFor, reason) : Wait.forOthers(waitingFor, reason));
    }

    /** Periodic mode leaves that to the node whose turn it is. */
    private Optional<ChangeMembership> promoteReadyLearner() {
        return learners().promoteFirstReady().filter(_ -> !periodic());
    }

    /** Without periodic mode, nobody else removes a learner that keeps this node waiting. */
    private Optional<ChangeMembership> removeStuckLearner() {
        return learners().removeFirstStuck(policy.membership().stableAfter()).filter(_ -> !hasPeriodicMode());
    }

    private LearnerRules learners() {
        return new LearnerRules(view, observation);
    }

    /**
     * Waits while another node joins, or a member is listed at this node's address. etcd compares the member list at its first start, so only
     * one node can join at a time.
     */
    private Optional<Decision> waitForOtherJoins() {
        Optional<Member> atOwnAddress = view.members().stream()
                .filter(member -> OwnMemberFinder.isHere(member, observation))
                .findFirst();
        if (atOwnAddress.isPresent()) {
            return Optional.of(Wait.untilSafe(
                    "the removal of " + atOwnAddress.get(),
                    Fix.of(
                            "if its instance is gone for good, remove the member",
                            ExternalCommand.removeMember(atOwnAddress.get().id())),
                    reason("the cluster lists " + atOwnAddress.get() + " at this node's address")));
        }
        return view.members().stream()
                .filter(member -> !member.started())
                .findFirst()
                .map(member -> Wait.forOthers(
                        "etcd to start on " + member + ", or for that instance to be terminated",
                        reason("another node is joining, and only one can join at a time")));
    }

    /** Waits if no voter has a usable peer URL, because a new etcd exits unless it reaches a member at its peer URL. */
    private Optional<Decision> waitForUsablePeerUrl() {
        List<UnusablePeerUrl> unusable = UnusablePeerUrl.in(view, observation);
        if (unusable.isEmpty() || unusable.size() != view.voters().size()) {
            return Optional.empty();
        }
        UnusablePeerUrl first = unusable.getFirst();
        return Optional.of(
                Wait.forOthers("a correct peer URL of " + first.voter(), first.fix(policy), reason(first.describe())));
    }

    private Decision add() {
        if (policy.membership().joinAs() == JoinAs.AUTO && hasPeriodicMode() && supportsLearners()) {
            return addAsLearner("it becomes a voter when it is up to date");
        }
        if (mayCopyDisputedData() && supportsLearners()) {
            return addAsLearner("the members have different data, and a copy of wrong data must not vote");
        }
        if (view.noSpace() && supportsLearners()) {
            return addAsLearner("etcd's database is full, so etcd refuses the lock that adding a voter requires");
        }
        if (policy.membership().joinAs() == JoinAs.LEARNER) {
            return supportsLearners() ? addAsLearner("membership.join-as is learner") : refuseWithoutLearners();
        }
        Add asVoter = new Add(policy.peerUrl(observation.self().address()), false);
        boolean prefersVoter = view.marginAfter(asVoter, view::healthy) == view.margin(view::healthy)
                || policy.membership().joinAs() == JoinAs.VOTER
                || !supportsLearners();
        if (keepsQuorum(asVoter) && prefersVoter) {
            return addAs(false, "the cluster keeps its quorum with one more voter");
        }
        if (keepsQuorum(asVoter) && wouldStayLearner()) {
            return addAs(
                    false,
                    "all voters are healthy, and no node runs periodic mode, which would give a learner its vote");
        }
        if (keepsQuorum(asVoter)) {
            return addAsLearner("as a voter it would reduce the fault tolerance until its etcd runs");
        }
        if (view.voters().size() > 1) {
            return Wait.forOthers(
                    "more healthy voters",
                    reason("with one more voter the cluster needs "
                            + ClusterView.quorumOf(view.voters().size() + 1) + " healthy voters and has "
                            + view.healthyVoters() + ObservationText.missingVoters(view.voters(), view)));
        }
        if (supportsLearners()) {
            return addAsLearner("a second voter would stop a cluster of one until its etcd runs");
        }
        return policy.membership().joinAs() == JoinAs.VOTER
                ? addAs(false, "membership.join-as is voter, so the cluster of one stops until this node's etcd runs")
                : refuseWithoutLearners();
    }

    private boolean keepsQuorum(Add asVoter) {
        return QuorumRules.allowsForced(asVoter, view);
    }

    /**
     * Returns whether nothing shows a node that would give a learner its vote. A learner refuses clients. Only periodic mode notes a backup's location
     * in the group, also on a node that has no mark.
     */
    private boolean wouldStayLearner() {
        return view.voters().stream().allMatch(view::healthy)
                && learners().ours().isEmpty()
                && new MarkRules(observation).periodicVoters(view).isEmpty()
                && observation.group().record().backups().entries().isEmpty();
    }

    private boolean mayCopyDisputedData() {
        return !observation.promotionCheck().disputedIn(view).isEmpty();
    }

    private Decision refuseWithoutLearners() {
        if (!view.voters().stream().map(view::stateOf).allMatch(Serving.class::isInstance)) {
            return Wait.forOthers(
                    "every voter to answer", reason("this node must know whether every voter supports learners"));
        }
        return new Refuse(
                "set membership.join-as to voter. The cluster of one then stops until this node's etcd runs",
                reason("this node must join as a learner, but this cluster does not support learners (etcd 3.4 or"
                        + " later with the v3 API does)"));
    }

    /**
     * Adds this node as a learner. A learner of the group gets its vote first. A learner outside the group may stay for good, and only etcd
     * knows whether it accepts another one.
     */
    private Decision addAsLearner(String why) {
        List<Member> learners = view.members().stream().filter(Member::learner).toList();
        Optional<Member> inGroup = learners.stream()
                .filter(learner -> observation
                        .sightingOf(learner)
                        .filter(InstanceSighting::inGroup)
                        .isPresent())
                .findFirst();
        if (inGroup.isPresent()) {
            // Without periodic mode, a learner whose instance terminates does not leave by itself.
            DecisionReason reason = reason("the group has one learner at a time");
            return !periodic() && learners().isFitToVote(inGroup.get())
                    ? new ChangeMembership(new Promote(inGroup.get()), view, reason)
                    : Wait.forOthers(inGroup.get() + " to become a voter", reason);
        }
        boolean refused = observation.process().actions().learnerRefusal().stream()
                .anyMatch(it -> it.holds(view, observation.now()));
        return refused && !learners.isEmpty() ? makeRoomBeside(learners) : addAs(true, why);
    }

    /** Removes a learner whose instance is outside the group. A foreign learner is somebody else's, and stays. */
    private Decision makeRoomBeside(List<Member> learners) {
        Optional<ChangeMembership> removal =
                learners().removeFirstOutside(policy.membership().removeAfter());
        if (removal.isPresent()) {
            return removal.get();
        }
        String names = learners.stream().map(Member::toString).collect(Collectors.joining(", "));
        return Wait.untilSafe(
                "room for another learner",
                Fix.of("raise etcd's --max-learners on all members and on this node, which requires etcd 3.6")
                        .then(
                                "if " + learners.getFirst() + " is not needed, remove it instead",
                                ExternalCommand.removeMember(learners.getFirst().id())),
                reason("etcd accepts no further learner beside " + names));
    }

    /** Periodic mode promotes a learner after it has proven to be reachable. One-shot mode alone never could. */
    private boolean hasPeriodicMode() {
        return periodic() || observation.examination().notes().periodicModeRuns();
    }

    private boolean periodic() {
        return policy.periodic().isPresent();
    }

    private Decision addAs(boolean learner, String why) {
        return new ChangeMembership(
                new Add(policy.peerUrl(observation.self().address()), learner),
                view,
                reason("this node is not a member yet; " + why));
    }

    /** Returns whether all voters support learners, by the cluster's version or by each voter's own. */
    private boolean supportsLearners() {
        List<Serving> serving = view.voters().stream()
                .map(view::stateOf)
                .filter(Serving.class::isInstance)
                .map(Serving.class::cast)
                .toList();
        boolean ofCluster = serving.stream().anyMatch(voter -> voter.healthy() && hasLearners(voter.clusterVersion()));
        boolean ofEach = serving.size() == view.voters().size()
                && serving.stream()
                        .allMatch(voter -> hasLearners(voter.versions().server()));
        return (ofCluster || ofEach)
                && serving.stream().allMatch(voter -> voter.versions().api() == Api.V3);
    }

    private static boolean hasLearners(String version) {
        return EtcdVersion.parse(version).atLeast(3, 4);
    }

    private DecisionReason reason(String why) {
        return Rule.JOIN_CLUSTER.because(why, ObservationText.members(view));
    }
}
