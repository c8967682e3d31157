package io.etcdaws.membership.rules;

import io.etcdaws.membership.rules.advice.ClientPortFailures;
import io.etcdaws.membership.rules.advice.MissingQuorumAdvice;
import io.etcdaws.membership.rules.advice.NodeFaultAdvice;
import io.etcdaws.membership.rules.change.DeadMemberRemovalRules;
import io.etcdaws.membership.rules.change.LeftoverChangeRules;
import io.etcdaws.membership.rules.change.PauseRules;
import io.etcdaws.membership.rules.data.SetAsideDataRules;
import io.etcdaws.membership.rules.decision.Decision;
import io.etcdaws.membership.rules.decision.Decision.ChangeMembership;
import io.etcdaws.membership.rules.decision.Decision.Refuse;
import io.etcdaws.membership.rules.decision.Decision.Wait;
import io.etcdaws.membership.rules.decision.Decision.WritePeersFile;
import io.etcdaws.membership.rules.decision.DecisionReason;
import io.etcdaws.membership.rules.decision.Rule;
import io.etcdaws.membership.rules.initial.InitialClusterBuilder;
import io.etcdaws.membership.rules.lifecycle.VanishedInstancesRules;
import io.etcdaws.membership.rules.lifecycle.WarmPoolRules;
import io.etcdaws.membership.rules.marks.MarkRules;
import io.etcdaws.model.ClusterView;
import io.etcdaws.model.DecisionPolicy;
import io.etcdaws.model.DecisionPolicy.Role;
import io.etcdaws.model.DuplicateEtcdIds;
import io.etcdaws.model.FoundClusters;
import io.etcdaws.model.MembershipChange.Remove;
import io.etcdaws.model.Observation;
import io.etcdaws.model.ObservationText;
import io.etcdaws.model.OwnMemberFinder;
import io.etcdaws.model.PeerState;
import io.etcdaws.model.PeerState.NotServing;
import io.etcdaws.model.PeerState.Serving;
import io.etcdaws.model.advice.ExternalCommand;
import io.etcdaws.model.advice.Fix;
import io.etcdaws.model.advice.Problem;
import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.model.etcd.Member;
import java.util.List;
import java.util.Optional;

/** Decides what this node does next, by the first {@link Rule} that applies. The same observation and policy always give the same decision. */
public final class Decider {
    private final Observation observation;
    private final DecisionPolicy policy;
    private final FoundClusters found;
    private final StartGate gate;

    /** This node in the member list; empty if it is not listed, or if there is no list. */
    private final Optional<Listed> listed;

    private final Optional<PeriodicModeRules> periodic;

    private record Listed(Member own, ClusterView view, boolean hasQuorum) {}

    private Decider(Observation observation, DecisionPolicy policy) {
        this.observation = observation;
        this.policy = policy;
        this.found = observation.clusters();
        this.gate = StartGate.of(observation, policy);
        this.listed = found.view()
                .flatMap(view ->
                        OwnMemberFinder.in(view, observation).map(own -> new Listed(own, view, found.serves())));
        this.periodic = listed.filter(Listed::hasQuorum)
                .flatMap(it -> PeriodicModeRules.of(it.own, it.view, observation, policy));
    }

    public static Decision decide(Observation observation, DecisionPolicy policy) {
        Decider decider = new Decider(observation, policy);
        PauseRules pauseRules = new PauseRules(decider.found, observation);
        for (Rule rule : Rule.values()) {
            Optional<Decision> decision = decider.apply(rule).flatMap(it -> pauseRules.filter(rule, it));
            if (decision.isPresent()) {
                return decider.gate.pass(decision.get());
            }
        }
        throw new IllegalStateException("no rule applies to " + observation);
    }

    /** Returns the decision of a rule, or empty if the rule does not apply. A rule may assume that no earlier rule applies. */
    private Optional<Decision> apply(Rule rule) {
        return switch (rule) {
            // Without it, there would be no observation.
            case IDENTIFY_NODE -> Optional.empty();
            case FOLLOW_MEMBERS -> policy.role() == Role.PROXY ? Optional.of(followMembers()) : Optional.empty();
            case RESTORE_SNAPSHOT -> RestoreFencingRules.decide(found, observation, policy, gate);
            case LEAVE_CLUSTER -> LeaveClusterRules.decideIfTerminating(found, observation, policy, gate);
            case REFUSE_UNKNOWN_FORMAT -> gate.objectionOf(StartGate.Guard.KNOWN_FORMAT);
            case REFUSE_DATA_WITHOUT_LOG -> gate.objectionOf(StartGate.Guard.DATA_HAS_LOG);
            case REFUSE_COPIED_DATA -> gate.objectionOf(StartGate.Guard.NO_COPY);
            case SET_ASIDE_OLD_DATA -> gate.objectionOf(StartGate.Guard.NOT_REPLACED);
            case REFUSE_SECOND_CLUSTER -> gate.objectionOf(StartGate.Guard.NO_SECOND_CLUSTER);
            case SEVERAL_CLUSTERS ->
                found.isSeveral() && found.serves() ? Optional.of(decideForSeveralClusters()) : Optional.empty();
            case CONFIRM_GROUP_LOSS -> VanishedInstancesRules.decide(observation, policy);
            case ENTER_WARM_POOL -> WarmPoolRules.completeLaunch(observation, policy);
            case LEAVE_IF_AT_RISK ->
                found.withQuorum().flatMap(view -> LeaveClusterRules.decideIfAtRisk(view, observation, policy));
            case REBUILD_MEMBER -> RebuildMemberRules.decide(observation, policy);
            case START_WITH_OWN_DATA ->
                observation.dataDirectory().holdsData() ? startWithoutOwnQuorum() : startWithUnseenData();
            case JOIN_CLUSTER ->
                listed.isEmpty()
                        ? found.withQuorum().map(view -> JoinClusterRules.decide(view, observation, policy))
                        : Optional.empty();
            case START_AS_ADDED_MEMBER ->
                listed.filter(this::isAdded).map(it -> new AddedMemberRules(it.own, it.view, observation).start());
            case REPLACE_LOST_DISK ->
                listed.filter(it -> it.hasQuorum && observation.dataDirectory().isEmpty())
                        .map(it -> replaceLostDisk(it.own, it.view));
            case CONTINUE_AS_MEMBER ->
                listed.filter(it -> it.hasQuorum && periodic.isEmpty())
                        .map(it -> new LeftoverChangeRules(it.view, observation, policy)
                                .decide()
                                .orElseGet(() -> continueAsMember(it.own, it.view)));
            case FORM_NEW_CLUSTER ->
                found.kind() == FoundClusters.Kind.NOTHING
                        ? Optional.of(FormClusterRules.decide(observation, policy))
                        : Optional.empty();
            case WAIT_FOR_QUORUM -> waitForQuorum();
            case TAG_GROUP -> periodic.flatMap(PeriodicModeRules::tagGroup);
            case COMPLETE_LAUNCH -> periodic.flatMap(PeriodicModeRules::completeLaunch);
            case REMOVE_DEAD_MEMBER -> periodic.flatMap(PeriodicModeRules::removeDeadMember);
            case PROMOTE_LEARNER -> periodic.flatMap(PeriodicModeRules::promoteReadyLearner);
            case REMOVE_STUCK_LEARNER -> periodic.flatMap(PeriodicModeRules::removeStuckLearner);
            case CORRECT_PEER_URL -> periodic.flatMap(PeriodicModeRules::correctPeerUrl);
            case REPLACE_ROOT_VOLUME -> periodic.flatMap(PeriodicModeRules::replaceRootVolume);
            case WAIT_FOR_OTHERS -> periodic.flatMap(PeriodicModeRules::waitForOthers);
            case NO_CHANGE_NEEDED -> periodic.map(PeriodicModeRules::keepMembers);
            // They hold back the decisions of the other rules.
            case PAUSE, REFUSE_HARMFUL_SETTING -> Optional.empty();
            // They run beside the rounds, see DefragmentationRules, ComparisonFindings, CorruptAlarmVoters,
            // SlowLeaderEvidence and AutomaticRecoveryRules.
            case DEFRAGMENT, COMPARE_DATA, END_CORRUPT_ALARM, LEAVE_SLOW_DISK, RECOVER_CLUSTER -> Optional.empty();
        };
    }

    /** Starts etcd with this node's data, unless the data's cluster has quorum and a member list. In that case the later rules know more. */
    private Optional<Decision> startWithoutOwnQuorum() {
        return switch (found.kind()) {
            case QUORUM ->
                observation
                        .dataDirectory()
                        .cluster()
                        .filter(ofData -> !found.ids().contains(ofData))
                        .map(_ -> startWithOwnData("this group runs cluster "
                                + found.ids().getFirst()
                                + ", but the data belongs to another cluster that is not known to be replaced"));
            case NO_QUORUM ->
                Optional.of(startWithOwnData(
                        NodeFaultAdvice.mayBeIsolated(observation)
                                ? "no quorum is seen, and " + NodeFaultAdvice.MAY_BE_ISOLATED
                                : "its cluster has no quorum until more members start"));
            case NO_RELIABLE_LIST -> Optional.of(startWithOwnData("no reliable member list was found"));
            case SEVERAL_WITH_QUORUM, SEVERAL_WITHOUT_QUORUM -> Optional.of(decideForSeveralClusters());
            case NOTHING -> Optional.of(startWithOwnData("no other etcd answers"));
        };
    }

    /**
     * Rewrites the peers file of a member whose data is not visible, while its cluster has no quorum. The old file may say {@code new}, and members
     * that lost their data could form a second cluster with it.
     */
    private Optional<Decision> startWithUnseenData() {
        String why = "this node is a member of a cluster that has no quorum until more members start";
        return listed.filter(it -> observation.mayHideData() && !it.hasQuorum && !isAdded(it))
                .map(it -> new WritePeersFile(
                        InitialClusterBuilder.toJoin(it.view, observation),
                        Rule.START_WITH_OWN_DATA.because(why, "listed as " + it.own.details())));
    }

    /** Returns whether the cluster has added this node, and its etcd can start for the first time. */
    private boolean isAdded(Listed node) {
        return !node.own.started()
                && !observation.dataDirectory().isOf(node.own)
                && (node.hasQuorum || !needsQuorumToJoin(node));
    }

    /**
     * Returns whether this added node must wait for a quorum before it starts. etcd refuses to join at another address than the list says, and
     * only a quorum can correct the list. Also, members without a quorum may have missed that this member has run: without its log, it could
     * elect a leader that lacks writes.
     */
    private boolean needsQuorumToJoin(Listed node) {
        return OwnMemberFinder.isElsewhere(node.own, observation)
                || new MarkRules(observation).mayHaveRun(node.own, node.view);
    }

    private Decision continueAsMember(Member own, ClusterView view) {
        String why = observation.isOwnEtcdSilent()
                ? "this node is a member of the cluster, but no etcd answers here"
                : RebuildMemberRules.describeStart(observation)
                        .orElse(
                                observation.dataDirectory().isUnknown()
                                        ? "this node is a member of the cluster, but its data cannot be seen, and may be lost. In that case etcd exits: remove the member, and start etcd again, so that the node joins as a new one"
                                        : "this node is a member of the cluster, so etcd continues with its data");
        return new WritePeersFile(
                InitialClusterBuilder.toFormAgain(view, observation, policy),
                Rule.CONTINUE_AS_MEMBER.because(why, "listed as " + own.details()));
    }

    private Decision replaceLostDisk(Member own, ClusterView view) {
        String lost = "this node's data directory is empty, but the cluster still lists it as a member";
        // Only a refused connection proves that no etcd runs here. A silent one may hang.
        PeerState here = observation.ownEtcd();
        if (!(here instanceof NotServing) || !DeadMemberRemovalRules.isUnresponsive(own, view)) {
            return Wait.untilSafe(
                    "etcd on this node to stop",
                    here instanceof Serving
                            ? "if etcd keeps its data in another directory, set etcd.data-dir to it. If the data was"
                                    + " deleted while etcd ran, stop etcd on this node"
                            : "stop etcd on this node",
                    Rule.REPLACE_LOST_DISK.because(
                            lost + ", and etcd may still run here",
                            here.describe(),
                            ObservationText.member(own, view)));
        }
        if (leavesItToNextStart()) {
            return Wait.untilSafe(
                    "the next start of etcd, which decides about the member",
                    Fix.of("put the data back if you have moved it, and start etcd", ExternalCommand.START_ETCD.here())
                            .then(SetAsideDataRules.WITHOUT_ONCE_IN_UNIT),
                    Rule.REPLACE_LOST_DISK.because(lost + ". etcd is stopped, so the data may come back"));
        }
        Optional<String> guard = DeadMemberRemovalRules.guardQuorum(own, view);
        if (guard.isPresent()) {
            return Wait.untilSafe(
                    "enough healthy voters to remove this node's old member",
                    "start the other members first",
                    Rule.REPLACE_LOST_DISK.because(lost, guard.get()));
        }
        String why = lost + ". The old member must be removed first, because a member must never return without"
                + " its votes";
        return new ChangeMembership(
                new Remove(own),
                view,
                Rule.REPLACE_LOST_DISK.because(why, "etcd.data-dir is configured and contains no member"));
    }

    /**
     * Returns whether periodic mode leaves a lost disk to the next start of etcd. Periodic mode only prepares a start before it has settled, and
     * only on a node where one-shot mode does not do that.
     */
    private boolean leavesItToNextStart() {
        return policy.periodic().isPresent()
                && (observation.isSettled() || observation.examination().notes().startedByOnce());
    }

    private Decision startWithOwnData(String why) {
        return StartWithOwnDataRules.decide(why, observation, policy);
    }

    private Optional<Decision> waitForQuorum() {
        return switch (found.kind()) {
            case QUORUM, NOTHING -> Optional.empty();
            case NO_QUORUM -> found.view().map(this::waitForMissingMembers);
            case NO_RELIABLE_LIST -> Optional.of(waitForReliableList(found.ids().getFirst()));
            case SEVERAL_WITH_QUORUM, SEVERAL_WITHOUT_QUORUM -> Optional.of(decideForSeveralClusters());
        };
    }

    private Decision waitForMissingMembers(ClusterView view) {
        Optional<ClientPortFailures> running = ClientPortFailures.in(observation)
                .filter(it -> it.mayBeQuorumOf(view.voters().size()));
        if (running.isPresent()) {
            return running.get().await(Rule.WAIT_FOR_QUORUM);
        }
        boolean unseenData = listed.isPresent() && observation.dataDirectory().isUnknown();
        Fix ofQuorum = new MissingQuorumAdvice(view, observation).condition().fix();
        Fix fix =
                unseenData ? ofQuorum.then("if this node has its data, set etcd.data-dir to its directory") : ofQuorum;
        String why = "cluster " + view.id()
                + (NodeFaultAdvice.mayBeIsolated(observation)
                        ? " has no quorum that this node can see, and " + NodeFaultAdvice.MAY_BE_ISOLATED
                        : " has no quorum, so no node can join it");
        return Wait.untilSafe(
                "the cluster to regain quorum", fix, Rule.WAIT_FOR_QUORUM.because(why, ObservationText.members(view)));
    }

    private static Decision waitForReliableList(ClusterId cluster) {
        return Wait.untilSafe(
                "a reliable member list: the leader's, or one that a majority of the members agrees on",
                "check the network between this node and the other members",
                Rule.WAIT_FOR_QUORUM.because(
                        "cluster " + cluster + " serves, but its leader does not answer this node"));
    }

    private Decision decideForSeveralClusters() {
        boolean starts = policy.role() == Role.MEMBER && !observation.isSettled();
        if (starts && observation.dataDirectory().holdsData()) {
            return startWithOwnData("the group has members of more than one cluster");
        }
        Problem problem = DuplicateEtcdIds.in(observation).stream()
                .map(DuplicateEtcdIds::problem)
                .findFirst()
                .orElse(new Problem(
                        "the group has members of more than one cluster: " + found.ids(),
                        Fix.of(FoundClusters.FIX_FOR_SEVERAL)));
        Fix fix = problem.fix();
        DecisionReason reason = Rule.SEVERAL_CLUSTERS.because(problem.text(), ObservationText.peers(observation));
        return found.serves() ? new Refuse(fix, reason) : Wait.untilSafe("one cluster with quorum", fix, reason);
    }

    private Decision followMembers() {
        if (found.isSeveral()) {
            return decideForSeveralClusters();
        }
        String group = observation.group().name();
        if (found.withQuorum().isEmpty()) {
            return Wait.forOthers(
                    "a cluster with quorum in group " + group,
                    Rule.FOLLOW_MEMBERS.because(
                            "this machine sees no cluster that serves there", ObservationText.peers(observation)));
        }
        ClusterView view = found.withQuorum().get();
        List<String> members = view.members().stream().map(Member::details).toList();
        return new WritePeersFile(
                InitialClusterBuilder.forProxy(view, observation),
                Rule.FOLLOW_MEMBERS.because("this machine is a proxy for group " + group, members));
    }
}
