package io.etcdaws.membership.rules;

import io.etcdaws.membership.rules.advice.MissingQuorumAdvice;
import io.etcdaws.membership.rules.change.DeadMemberRemovalRules;
import io.etcdaws.membership.rules.change.PauseRules;
import io.etcdaws.membership.rules.data.DataDamageRules;
import io.etcdaws.membership.rules.data.ShortWalRules;
import io.etcdaws.membership.rules.decision.Decision;
import io.etcdaws.membership.rules.decision.Decision.ChangeMembership;
import io.etcdaws.membership.rules.decision.Decision.TransferLeadership;
import io.etcdaws.membership.rules.decision.Decision.WriteTag;
import io.etcdaws.membership.rules.decision.Rule;
import io.etcdaws.membership.rules.lifecycle.JoinEligibilityRules;
import io.etcdaws.membership.rules.lifecycle.RootVolumeReplacementRules;
import io.etcdaws.model.ClusterFinder;
import io.etcdaws.model.ClusterTag;
import io.etcdaws.model.ClusterView;
import io.etcdaws.model.DecisionPolicy;
import io.etcdaws.model.MembershipChange.Remove;
import io.etcdaws.model.Observation;
import io.etcdaws.model.ObservationText;
import io.etcdaws.model.OwnMemberFinder;
import io.etcdaws.model.PeerState;
import io.etcdaws.model.StoppedEtcdExamination;
import io.etcdaws.model.StoppedEtcdExamination.Flaw;
import io.etcdaws.model.TrialStartResult;
import io.etcdaws.model.advice.EtcdAwsCommand;
import io.etcdaws.model.advice.ExternalCommand;
import io.etcdaws.model.advice.Fix;
import io.etcdaws.model.advice.ManualPage;
import io.etcdaws.model.advice.Problem;
import io.etcdaws.model.check.Finding;
import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.model.etcd.EtcdVersion;
import io.etcdaws.model.etcd.FreeDiskSpace;
import io.etcdaws.model.etcd.Member;
import io.etcdaws.model.tag.OperatorPause;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Removes this node's member if its data is proven to be bad (rule {@code rebuild-member} in docs/reference/rules.md). The rules for a removed
 * member then set the data aside, and join again.
 *
 * <p>If the member must stay, the later rules decide as for good data. It may be the only copy, so etcd starts with it, unless its log is too short (see {@link ShortWalRules}).
 */
public final class RebuildMemberRules {
    /** The limit on recent rebuilds of one node. A disk that fails more often is not worth another copy. */
    private static final int MOST_REBUILDS = 2;

    /**
     * The number of other voters that a rebuild requires. A single other copy cannot be checked against anything, and the next failure would lose it.
     */
    private static final int FEWEST_OTHER_VOTERS = 2;

    private static final String RUNBOOK = "see " + ManualPage.RUNBOOKS.section("A member has bad data");

    private final Flaw flaw;
    private final Observation observation;
    private final DecisionPolicy policy;
    private final Optional<ClusterView> cluster;

    private RebuildMemberRules(Flaw flaw, Observation observation, DecisionPolicy policy) {
        this.flaw = flaw;
        this.observation = observation;
        this.policy = policy;
        // etcd's alarm CORRUPT only ends when the member is gone.
        this.cluster = ClusterFinder.findApartFromAlarm(observation)
                .withQuorum()
                .filter(view -> view.id().equals(flaw.of().cluster()));
    }

    private static Optional<RebuildMemberRules> of(Observation observation, DecisionPolicy policy) {
        return observation.dataDirectory().flaw().map(flaw -> new RebuildMemberRules(flaw, observation, policy));
    }

    static Optional<Decision> decide(Observation observation, DecisionPolicy policy) {
        return of(observation, policy).flatMap(RebuildMemberRules::decide);
    }

    private Optional<Decision> decide() {
        ClusterView view = cluster.orElse(null);
        Member own = cluster.flatMap(it -> OwnMemberFinder.in(it, observation)).orElse(null);
        if (view == null || own == null) {
            return tagGroup();
        }
        // Only a start makes a trial. Since the last one, the operator may have repaired the data.
        boolean outdated = flaw.kind() == Flaw.Kind.DAMAGED && policy.periodic().isPresent();
        if (outdated || flaw.kind() == Flaw.Kind.SHORT_LOG) {
            return Optional.empty();
        }
        return removeOwnMember(own, view).or(() -> giveUpLeadership(own, view));
    }

    /**
     * Tags the group with the cluster of the bad data if no member answers. Other nodes cannot see data with which etcd does not start, so only the
     * tag keeps them from forming a second cluster.
     */
    private Optional<Decision> tagGroup() {
        ClusterId own = flaw.of().cluster();
        boolean hidden = observation.peers().values().stream()
                        .allMatch(peer -> peer.reportedCluster().isEmpty())
                && observation
                        .peers(PeerState.Forming.class)
                        .noneMatch(it -> FormClusterRules.canForm(it.members(), observation));
        boolean givenUp = policy.givesUp(own.toString()) || policy.bootstrap().overrulesTag();
        if (!hidden
                || givenUp
                || observation.tag().isPresent()
                || observation.tagRefusal().isPresent()) {
            return Optional.empty();
        }
        String why = problem() + ", and no member answers. Without a tag, other nodes could form a second cluster";
        return Optional.of(new WriteTag(
                ClusterTag.of(own), Rule.TAG_GROUP.because(why, ObservationText.ownData(observation.dataDirectory()))));
    }

    private Optional<Decision> removeOwnMember(Member own, ClusterView view) {
        if (findObstacle(own, view).isPresent()) {
            return Optional.empty();
        }
        List<String> evidence = new ArrayList<>(flaw.evidence());
        evidence.add(ObservationText.ownData(observation.dataDirectory()));
        evidence.add(DeadMemberRemovalRules.quorumWithout(own, view));
        String why = problem() + ". Its member is removed, the data is set aside, and the node joins again";
        return Optional.of(new ChangeMembership(new Remove(own), view, Rule.REBUILD_MEMBER.because(why, evidence)));
    }

    /**
     * Transfers the leadership away from this node's bad data, because a node that joins copies the leader's data. This requires a quorum of other
     * voters: one of them has good data, so the leadership does not circle forever.
     */
    private Optional<Decision> giveUpLeadership(Member own, ClusterView view) {

        if (!policy.membership().rebuilds()
                || view.ignoresAlarm()
                || view.marginWhileAway(own.id(), view::isReachable) < 0) {
            return Optional.empty();
        }
        return LeaveClusterRules.chooseNextLeader(
                        own, view, voter -> !flaw.outvoted().contains(voter.id()))
                .map(next -> new TransferLeadership(
                        next, view, Rule.REBUILD_MEMBER.because(problem() + ", and its member is the leader")));
    }

    /** Reports bad data, with a fix for the operator if the member is not rebuilt. */
    public static Optional<Finding> condition(Observation observation, DecisionPolicy policy) {
        return of(observation, policy).map(RebuildMemberRules::condition);
    }

    private Finding condition() {
        if (flaw.kind() == Flaw.Kind.SHORT_LOG) {
            return ShortWalRules.condition(flaw, observation);
        }
        Optional<Problem> obstacle = cluster.isEmpty()
                ? Optional.of(withoutQuorum())
                : OwnMemberFinder.in(cluster.get(), observation).flatMap(own -> findObstacle(own, cluster.get()));
        return obstacle.map(
                        it -> new Finding(Finding.Kind.BAD_DATA, it.after(problem() + ". It is not rebuilt, because ")))
                .orElseGet(() -> new Finding(
                        Finding.Kind.BAD_DATA,
                        problem(),
                        Fix.of(
                                "nothing; etcd-aws rebuilds the member. If etcd is stopped, start it",
                                ExternalCommand.START_ETCD.here())));
    }

    /** Returns why etcd starts although its data is bad, or empty if the data has no known flaw. */
    static Optional<String> describeStart(Observation observation) {
        return observation
                .dataDirectory()
                .flaw()
                .map(flaw -> flaw.kind() == Flaw.Kind.SHORT_LOG
                        ? MissingQuorumAdvice.isAlone(observation)
                                ? "the data may be from an earlier volume, but this is the only member"
                                : "the log on this node is short, but a quorum of other members has all entries"
                        : "the data on this node is bad and cannot be rebuilt now, so etcd tries to run with it");
    }

    private String problem() {
        return "the data on this node " + flaw;
    }

    private Problem withoutQuorum() {
        if (observation
                .clusters()
                .serving()
                .filter(id -> !id.equals(flaw.of().cluster()))
                .isPresent()) {
            return new Problem(
                    "the group runs another cluster, so this may be the only copy",
                    Fix.of("if you need the data of this node's cluster, see " + ManualPage.RESTORE.whole()
                            + ". Otherwise stop etcd on this node,"
                            + " move its member directory away, and start it again"));
        }
        boolean alone = MissingQuorumAdvice.isAlone(observation);
        return new Problem(
                alone ? "no other member has a copy" : "the other members have no quorum",
                MissingQuorumAdvice.toReplaceBadData(
                        observation, "restore the cluster on " + (alone ? "this node" : "a node with good data")));
    }

    /** Returns why the member cannot be rebuilt now, with the fix, or empty if it can. */
    private Optional<Problem> findObstacle(Member own, ClusterView view) {
        return checkOtherVoters(own, view)
                .or(() -> checkLeader(view))
                .or(() -> checkVersion(view))
                .or(() -> checkSetting(own))
                .or(this::checkLimit)
                .or(() -> checkReturn(view))
                .or(() -> checkSpace(view))
                .or(() -> checkOtherChanges(own, view))
                .or(() -> PauseRules.protecting(own, view, observation)
                        .map(_ -> new Problem("the group is paused", OperatorPause.TO_END)));
    }

    private Optional<Problem> checkOtherVoters(Member own, ClusterView view) {
        List<Member> others = view.votersExcept(own);
        if (others.size() < FEWEST_OTHER_VOTERS) {
            return Optional.of(new Problem(
                    "the cluster has fewer than two other voters",
                    Fix.of("save a snapshot on the node with good data, and " + RUNBOOK)));
        }
        // A member that cannot run adds nothing to the quorum.

        if (flaw.kind() != Flaw.Kind.DIFFERS
                && view.marginWhileAway(own.id(), voter -> view.isReachable(voter) && view.hasCaughtUp(voter)) >= 0) {
            return Optional.empty();
        }
        return others.stream()
                .filter(voter -> !view.isReachable(voter) || !view.hasCaughtUp(voter))
                .findFirst()
                .map(voter -> new Problem(
                        voter + " is not healthy and up to date",
                        Fix.of("bring back " + voter + ". If its data is bad, too, " + RUNBOOK)));
    }

    /** Returns an obstacle if the new member could copy wrong data from the leader. A single wrong leader passes the leadership on as it leaves. */
    private Optional<Problem> checkLeader(ClusterView view) {
        return view.leader()
                .filter(leader ->
                        flaw.outvoted().contains(leader) && flaw.outvoted().size() > 1)
                .map(_ -> new Problem(
                        "its new member could copy wrong data from the leader",
                        Fix.of("wait until periodic mode on the leader's node has transferred the leadership")));
    }

    /** Returns an obstacle if the installed etcd has another version than the cluster, because the data may not say which version has written it. */
    private Optional<Problem> checkVersion(ClusterView view) {
        String installed =
                observation.examination().trial().map(TrialStartResult::version).orElse("");
        return view.servingAmong(view.voters().stream().map(view::stateOf).toList())
                .map(peer -> DataDamageRules.isKnown(peer.clusterVersion())
                        ? peer.clusterVersion()
                        : peer.versions().server())
                .filter(version ->
                        flaw.kind() == Flaw.Kind.DAMAGED && DataDamageRules.isOtherVersion(installed, version))
                .map(EtcdVersion::parse)
                .findFirst()
                .map(version -> new Problem(
                        "etcd " + installed + " is installed, but the cluster has version " + version
                                + ", which may be the real cause",
                        Fix.of("install etcd " + version + " on this node")));
    }

    private Optional<Problem> checkSetting(Member own) {
        return policy.membership().rebuilds()
                ? Optional.empty()
                : Optional.of(new Problem(
                        "membership.rebuild is off",
                        Fix.of("remove the member yourself", ExternalCommand.removeMember(own.id()))));
    }

    private Optional<Problem> checkLimit() {
        int rebuilds = observation.examination().notes().rebuilds();
        return rebuilds < MOST_REBUILDS
                ? Optional.empty()
                : Optional.of(new Problem(
                        "this node was already rebuilt " + rebuilds + " times within "
                                + StoppedEtcdExamination.REBUILDS_COUNT_FOR.toDays()
                                + " days, so its disk or memory may be faulty",
                        Fix.of(
                                "replace the instance",
                                ExternalCommand.replaceInstance(
                                        observation.self().id()))));
    }

    /** Returns an obstacle if this node could not join again after its member is removed. */
    private Optional<Problem> checkReturn(ClusterView view) {
        if (JoinEligibilityRules.ofSelf(observation, Rule.REBUILD_MEMBER).isPresent()) {
            return Optional.of(new Problem("this instance is not in service", JoinEligibilityRules.FIX_IF_LEAVING));
        }
        boolean onlyCluster =
                ClusterFinder.clustersOfTheGroup(observation).stream().allMatch(view.id()::equals)
                        && observation.tag().stream().allMatch(tag -> tag.names(view.id()));
        return onlyCluster
                ? Optional.empty()
                : Optional.of(new Problem(
                        "the group or its tag has another cluster",
                        Fix.of("correct that first", EtcdAwsCommand.DOCTOR)));
    }

    /** Returns an obstacle if the disk has no space for a second copy of the data, because the bad data stays on the disk. */
    private Optional<Problem> checkSpace(ClusterView view) {
        Optional<FreeDiskSpace> free = observation.examination().freeSpace();
        if (free.isEmpty()) {
            return Optional.of(new Problem(
                    "it is unknown whether the disk has space for a second copy of the data", Fix.of(RUNBOOK)));
        }
        long database = view.voters().stream()
                .mapToLong(voter -> view.databaseOf(voter).size())
                .max()
                .orElse(0);
        return free.get().fits(database)
                ? Optional.empty()
                : Optional.of(
                        new Problem(
                                "the disk has no space for a second copy of the data",
                                Fix.of(
                                        "delete member.old-* in etcd's data directory. If that is not enough, enlarge the volume")));
    }

    /**
     * Returns an obstacle while another node joins or leaves. A learner or a member that stays down does not wait for that, because etcd lets no node
     * join until such a member is removed.
     */
    private Optional<Problem> checkOtherChanges(Member own, ClusterView view) {
        boolean mayHaveStalled = flaw.kind() == Flaw.Kind.DIFFERS
                && !view.ignoresAlarm()
                && !observation.recordOf(own).mayBeGivenUp();
        if (own.learner() || !(view.stateOf(own) instanceof PeerState.Serving || mayHaveStalled)) {
            return Optional.empty();
        }

        boolean joins = !observation.expectedWithout(view.voters()).isEmpty();
        boolean leaves = RootVolumeReplacementRules.rebooting(observation).isPresent()
                || view.votersExcept(own).stream()
                        .flatMap(voter -> observation.instanceOf(voter).stream())
                        .anyMatch(instance -> !instance.expected());
        return joins || leaves
                ? Optional.of(new Problem(
                        "another node is joining or leaving",
                        Fix.of("wait for that node. If it is stuck, run there", EtcdAwsCommand.DOCTOR)
                                .at(Fix.Machine.ONE)))
                : Optional.empty();
    }
}
