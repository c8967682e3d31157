package io.etcdaws.membership.rules;

import io.etcdaws.membership.rules.change.DeadMemberRemovalRules;
import io.etcdaws.membership.rules.change.QuorumRules;
import io.etcdaws.membership.rules.data.CopiedDataRules;
import io.etcdaws.membership.rules.decision.Decision;
import io.etcdaws.membership.rules.decision.Decision.ChangeMembership;
import io.etcdaws.membership.rules.decision.Decision.CompleteLifecycle;
import io.etcdaws.membership.rules.decision.Decision.TransferLeadership;
import io.etcdaws.membership.rules.decision.Decision.Wait;
import io.etcdaws.membership.rules.decision.Decision.WriteTag;
import io.etcdaws.membership.rules.decision.DecisionReason;
import io.etcdaws.membership.rules.decision.Rule;
import io.etcdaws.membership.rules.lifecycle.DataVolumeRules;
import io.etcdaws.membership.rules.lifecycle.RootVolumeReplacementRules;
import io.etcdaws.membership.rules.lifecycle.TerminateHookHeartbeatRules;
import io.etcdaws.membership.rules.lifecycle.WarmPoolRules;
import io.etcdaws.model.ClusterTag;
import io.etcdaws.model.ClusterView;
import io.etcdaws.model.DecisionPolicy;
import io.etcdaws.model.DecisionPolicy.Periodic;
import io.etcdaws.model.FoundClusters;
import io.etcdaws.model.LastSnapshotState;
import io.etcdaws.model.LastSnapshotState.Attempt;
import io.etcdaws.model.LastSnapshotState.Cause;
import io.etcdaws.model.MembershipChange.Remove;
import io.etcdaws.model.Observation;
import io.etcdaws.model.ObservationText;
import io.etcdaws.model.OwnMemberFinder;
import io.etcdaws.model.PeerState.NotServing;
import io.etcdaws.model.SuspendedProcesses;
import io.etcdaws.model.advice.ExternalCommand;
import io.etcdaws.model.advice.Fix;
import io.etcdaws.model.advice.ManualPage;
import io.etcdaws.model.aws.Instance;
import io.etcdaws.model.aws.LifecycleTransition;
import io.etcdaws.model.aws.TerminationNotice;
import io.etcdaws.model.aws.TerminationNotice.Kind;
import io.etcdaws.model.etcd.Member;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Leaves the cluster before this instance terminates (rules {@code leave-cluster} and {@code leave-if-at-risk} in docs/reference/rules.md).
 * Only this instance's own metadata counts.
 *
 * <p>Limit: an interrupted spot instance does not wait for its replacement. The last voter cannot leave, so its instance waits for a
 * replacement.
 */
record LeaveClusterRules(TerminationNotice notice, Observation observation, DecisionPolicy policy, Periodic periodic) {
    private static final Fix TO_GET_MEMBERS = Fix.of("start more members, or let new ones join");
    private static final String TO_SHUT_DOWN = "to shut down the whole cluster, set the group's desired capacity to 0";

    private static final String SPARE =
            "EC2 may terminate this instance soon, and the group has enough voters without it";

    private static final String FIX_OF_NO_SNAPSHOT =
            "start enough members for a quorum, because etcd on this node needs one before it can provide a snapshot."
                    + " If you cannot, copy its data directory to a safe place";

    private static final Fix TO_SKIP_SNAPSHOT = Fix.of(
            "to terminate without a snapshot, stop periodic mode on this node, so that the terminate hook expires",
            ExternalCommand.STOP_PERIODIC_MODE.here());

    /** Returns the decision of a terminating node, or empty for other nodes. */
    static Optional<Decision> decideIfTerminating(
            FoundClusters found, Observation observation, DecisionPolicy policy, StartGate gate) {
        if (policy.periodic().isEmpty() && LastSnapshotState.endsEtcd(observation)) {
            String why = "the group's desired capacity is 0, so etcd stays stopped: its writes would be in no snapshot";
            return Optional.of(Wait.forOthers(
                    "the group to end this instance, or to need it again", Rule.LEAVE_CLUSTER.because(why)));
        }
        return ifNoticed(observation, policy)
                .filter(rules -> rules.notice.isCertain())
                .map(rules -> rules.prepareTermination(found, gate));
    }

    /** Returns the decision of a node that EC2 may terminate soon, or empty if there is nothing to do. */
    static Optional<Decision> decideIfAtRisk(ClusterView view, Observation observation, DecisionPolicy policy) {
        return ifNoticed(observation, policy)
                .filter(rules -> !rules.notice.isCertain())
                .flatMap(rules -> rules.prepareInterruption(view));
    }

    /**
     * Keeps a node that EC2 may terminate soon from joining again if the group does not need it: it would only leave
     * again.
     */
    static Optional<Decision> waitIfSpare(ClusterView view, Observation observation) {
        Optional<TerminationNotice> notice = observation.notice();
        if (notice.isEmpty() || !isSpare(Optional.empty(), view, observation)) {
            return Optional.empty();
        }
        return notice.map(
                it -> Wait.forOthers(DataVolumeRules.TERMINATION, ruleFor(it).because(SPARE, it.evidence())));
    }

    private static Optional<LeaveClusterRules> ifNoticed(Observation observation, DecisionPolicy policy) {
        Optional<TerminationNotice> notice = observation.notice();
        return policy.periodic()
                .flatMap(periodic -> notice.map(it -> new LeaveClusterRules(it, observation, policy, periodic)));
    }

    private Decision prepareTermination(FoundClusters found, StartGate gate) {
        if (notice.kind() == Kind.WARM_POOL && !data().mayHoldData()) {
            Optional<Decision> launched = WarmPoolRules.completeLaunch(observation, policy);
            if (launched.isPresent()) {
                return launched.get();
            }
        }
        Optional<Decision> stop =
                gate.objectionOf(StartGate.Guard.NO_SECOND_CLUSTER).filter(Decision.StopEtcd.class::isInstance);
        if (stop.isPresent() && observation.group().desiredCapacity() > 0) {
            return stop.get();
        }
        if (observation.group().desiredCapacity() == 0) {
            return tagBeforeWarmPool(found).orElseGet(() -> shutDown(found, gate));
        }
        if (found.withQuorum().isPresent()) {
            ClusterView view = found.withQuorum().get();
            // A node with a copy must not remove the member that serves with the original.
            Optional<Member> own = OwnMemberFinder.in(view, observation);
            if (own.isPresent() && CopiedDataRules.servesElsewhere(observation).isEmpty()) {
                return leave(own.get(), view);
            }
            if (!data().mayBeNeededBeside(view)) {
                return allowTermination("this node is not a member of the cluster");
            }
        }
        // Only a refused connection proves that no etcd runs on this node.
        if (isNoMember(found) && !data().mayHoldData() && observation.ownEtcd() instanceof NotServing) {
            return allowTermination("this node has no data, and is not a member of a cluster");
        }
        if (data().mustStartData(gate)) {
            return StartWithOwnDataRules.decide(leaves() + ", but a quorum may need its data", observation, policy);
        }
        if (found.withQuorum().isPresent()) {
            return hold(
                    "the cluster of this node's data",
                    "cluster " + found.withQuorum().get().id()
                            + " has quorum, but the data on this node belongs to another cluster, and may be needed");
        }
        String why = found.isSeveral()
                ? "the group has members of more than one cluster: " + found.ids()
                        + ". The data on this node may be needed"
                : "no cluster with quorum answers, so the data on this node may be needed";
        return hold("a cluster with quorum", why);
    }

    /**
     * Tags the group before the cluster is shut down into the warm pool, where its data survives. Without a tag, other instances of the pool
     * would form a second cluster.
     */
    private Optional<Decision> tagBeforeWarmPool(FoundClusters found) {
        boolean due = notice.kind() == Kind.WARM_POOL
                && observation.tag().isEmpty()
                && observation.tagRefusal().isEmpty();
        String why = "the cluster is being shut down into the warm pool, and no tag of the group names it yet";
        return found.withQuorum()
                .filter(view -> due && OwnMemberFinder.in(view, observation).isPresent())
                .map(view -> new WriteTag(ClusterTag.of(view.id()), Rule.TAG_GROUP.because(why, notice.evidence())));
    }

    /** Decides while the whole cluster is shut down. No member is removed, because removing them one by one would leave a single copy of the data. */
    private Decision shutDown(FoundClusters found, StartGate gate) {
        String why = "the group's desired capacity is 0, so the whole cluster is being shut down";
        LastSnapshotState snapshot = observation.process().lifecycle().lastSnapshot();
        Optional<Attempt> attempt = snapshot.attemptFor(Cause.SHUTDOWN, observation);
        String stay = "; members and data stay as they are";
        if (!snapshot.possible()) {
            return allowTermination(why + stay + ". No snapshot is saved, because snapshot.location is not set");
        }
        if (attempt.filter(it -> it.failure().isEmpty()).isPresent()) {
            return allowTermination(why + ", and its last snapshot is saved" + stay);
        }
        if (!data().needsLastSnapshot(found)) {
            return allowTermination(why + ", and no snapshot of this node is needed" + stay);
        }
        if (!LastSnapshotState.canBeSaved(observation) && data().mustStartData(gate)) {
            return StartWithOwnDataRules.decide("its last snapshot is not saved yet", observation, policy);
        }
        boolean canBeSaved = LastSnapshotState.canBeSaved(observation) || snapshot.stopsEtcd();
        String awaited = canBeSaved ? "a last snapshot" : "etcd to provide a last snapshot";
        String fix = canBeSaved ? fixOfSnapshot(attempt) : FIX_OF_NO_SNAPSHOT;
        return TerminateHookHeartbeatRules.waitAndExtend(
                awaited, Fix.of(fix).then(TO_SKIP_SNAPSHOT), reason(why), observation);
    }

    private static String fixOfSnapshot(Optional<Attempt> attempt) {
        return attempt.flatMap(Attempt::failure)
                .map(failure -> "correct the error of the last attempt: " + failure)
                .orElse("check that this node can reach snapshot.location. A large snapshot takes minutes");
    }

    private String leaves() {
        return notice.kind() == Kind.WARM_POOL ? "this instance goes to the warm pool" : "this instance is terminating";
    }

    private boolean isNoMember(FoundClusters found) {
        return found.kind() == FoundClusters.Kind.NOTHING
                || found.withoutQuorum().stream()
                        .anyMatch(view -> OwnMemberFinder.in(view, observation).isEmpty());
    }

    private Decision leave(Member own, ClusterView view) {
        Optional<String> dispute = guardDispute(view);
        if (dispute.isPresent()) {
            return TerminateHookHeartbeatRules.waitAndExtend(
                    "a decision about whose data is right",
                    Fix.of("find out which data is right, as "
                            + ManualPage.RUNBOOKS.section("The data of a member differs") + " says"),
                    reason(leaves() + ", but its member may have the right data: " + dispute.get()
                            + ". Without this voter, wrong data could get the majority"),
                    observation);
        }

        Optional<String> guard = DeadMemberRemovalRules.guardQuorum(own, view)
                .or(() -> guardReboot(own, view))
                .or(() -> guardLastVoter(own, view))
                .or(() -> guardFailuresInTurn(own, view));
        if (guard.isEmpty()) {
            String needed = leaves() + ", but its vote is needed until its replacement has one"
                    + (view.healthy(own)
                            ? ""
                            : ". Its etcd is unhealthy, and leaves if that lasts for "
                                    + ObservationText.duration(
                                            policy.membership().removeAfter()));
            return whyItLeavesNow(own, view)
                    .<Decision>map(why -> removeOwnMember(own, view, leaves() + ", and " + why))
                    .orElseGet(() -> hold("its replacement to become a voter", needed));
        }
        Optional<Decision> removal = removeDeadVoterDespitePause(view);
        if (removal.isPresent()) {
            return removal.get();
        }
        // A terminating node would only transfer it back.
        Predicate<Member> stays =
                voter -> observation.instanceOf(voter).stream().allMatch(Instance::expected);
        Optional<Member> next = chooseNextLeader(own, view, stays);
        if (next.isPresent()) {
            String why = leaves() + " and its member is the leader, but it cannot leave: ";
            return new TransferLeadership(next.get(), view, reason(why + guard.get()));
        }
        return hold("more healthy voters", leaves() + ", but its member cannot leave: " + guard.get());
    }

    private Optional<String> guardDispute(ClusterView view) {
        return observation.promotionCheck().whyOwnVoterStays(view).filter(_ -> mayBeHeld());
    }

    private Optional<String> guardReboot(Member own, ClusterView view) {
        Optional<Instance> other = RootVolumeReplacementRules.rebooting(observation);
        return other.isPresent() && hasUsefulVote(own, view) && mayBeHeld()
                ? Optional.of(other.get().id() + " reboots with a new root volume")
                : Optional.empty();
    }

    /** A full database refuses the lock, so all voters could leave at once. If all terminate, the one with the lowest member id stays. */
    private Optional<String> guardLastVoter(Member own, ClusterView view) {
        boolean isLast = view.votersExcept(own).stream()
                .allMatch(voter -> voter.id().compareTo(own.id()) > 0
                        && observation
                                .instanceOf(voter)
                                .filter(Instance::isLeaving)
                                .isPresent());
        return view.noSpace() && own.voter() && isLast
                ? Optional.of("all other voters terminate, too, and the full database refuses the lock")
                : Optional.empty();
    }

    /** An instance that no hook holds leaves anyway: several of them may end at once, and would take the quorum with them. */
    private Optional<String> guardFailuresInTurn(Member own, ClusterView view) {
        boolean leavesEarly = mayBeHeld()
                && !isSpare(Optional.of(own), view, observation)
                && whyItLeavesNow(own, view).isPresent();
        if (!leavesEarly || QuorumRules.allowsVoluntary(new Remove(own), view, observation::recordOf)) {
            return Optional.empty();
        }
        String stableAfter = ObservationText.duration(policy.membership().stableAfter());
        return Optional.of(view.votersExcept(own).stream()
                        .filter(voter -> !QuorumRules.isCountedOn(voter, view, observation.recordOf(voter)))
                        .map(voter -> "etcd on " + voter
                                + observation
                                        .recordOf(voter)
                                        .unread()
                                        .map(it -> " may have just restarted (a read has failed: " + it + ")")
                                        .orElse(" has failed or started within the last " + stableAfter))
                        .collect(Collectors.joining(", and "))
                + ". Without the member on this node, the next failure would cost the quorum");
    }

    /** Removes a dead voter although the group is paused. The other nodes keep that voter, because they may not know of this node's notice. */
    private Optional<Decision> removeDeadVoterDespitePause(ClusterView view) {
        String remark = ". The group is paused, but " + leaves() + ", which would cost the quorum";
        return observation
                .pause()
                .flatMap(_ -> DeadMemberRemovalRules.removeFirst(
                        view.voters(), view, observation, policy, ruleFor(notice), remark));
    }

    /** Returns why this node's member leaves now, or empty while the node waits for its replacement. */
    private Optional<String> whyItLeavesNow(Member own, ClusterView view) {
        if (isSpare(Optional.of(own), view, observation)) {
            return Optional.of("the group has enough voters without it");
        }
        if (!hasUsefulVote(own, view)) {
            return Optional.of(own.learner() ? "its member has no vote" : "its member stays unhealthy");
        }
        if (!mayBeHeld()) {
            return Optional.of("no hook can delay that");
        }
        Duration limit = periodic.replaceTimeout();
        return observation.hasPassed(limit, observation.process().lifecycle().noticedAt())
                ? Optional.of("no replacement has become a voter within " + ObservationText.duration(limit))
                : Optional.empty();
    }

    /** A voter that stays unhealthy only blocks its replacement, because etcd adds no member while a voter is down. */
    private boolean hasUsefulVote(Member own, ClusterView view) {
        return own.voter()
                && (view.healthy(own)
                        || (own.started() && !observation.recordOf(own).mayBeGivenUp()));
    }

    private Optional<Decision> prepareInterruption(ClusterView view) {
        Optional<Member> own = OwnMemberFinder.in(view, observation);
        boolean spare = isSpare(own, view, observation);
        if (own.isEmpty()) {
            return spare ? Optional.of(allowTermination(SPARE)) : Optional.empty();
        }
        if (spare
                && guardDispute(view).isEmpty()
                && DeadMemberRemovalRules.guardQuorum(own.get(), view).isEmpty()) {
            return Optional.of(removeOwnMember(own.get(), view, SPARE));
        }
        Optional<Member> next = chooseNextLeader(own.get(), view, observation::expects);
        // Only once: otherwise at-risk nodes would keep swapping leadership.
        if (next.isEmpty() || observation.process().lifecycle().transferred()) {
            return Optional.empty();
        }
        return Optional.of(new TransferLeadership(
                next.get(), view, reason("EC2 may terminate this instance soon, and its member is the leader")));
    }

    /** Returns whether the group has enough healthy voters without this node. A voter on standby does not count, because it may be stopped at any time. */
    private static boolean isSpare(Optional<Member> own, ClusterView view, Observation observation) {
        int desired = observation.group().desiredInstances();
        long others = view.voters().stream()
                .filter(voter -> own.filter(voter::equals).isEmpty())
                .filter(view::isReachable)
                .flatMap(voter -> observation.instanceOf(voter).stream())
                .filter(Instance::fillsCapacity)
                .count();
        return desired > 0 && others >= desired;
    }

    /**
     * Chooses the next leader in the order of the member ids. If several nodes are at risk, the leadership then reaches a node that is not, instead
     * of moving back and forth.
     */
    static Optional<Member> chooseNextLeader(Member own, ClusterView view, Predicate<Member> eligible) {
        List<Member> others = view.voters().stream()
                .filter(voter -> view.leads(own) && !voter.equals(own))
                .filter(view::isReachable)
                .filter(eligible)
                .toList();
        return others.stream()
                .filter(voter -> voter.id().compareTo(own.id()) > 0)
                .findFirst()
                .or(() -> others.stream().findFirst());
    }

    private ChangeMembership removeOwnMember(Member own, ClusterView view, String why) {
        return new ChangeMembership(
                new Remove(own),
                view,
                ruleFor(notice).because(why, notice.evidence(), DeadMemberRemovalRules.quorumWithout(own, view)));
    }

    private Decision allowTermination(String why) {
        if (notice.kind() == Kind.WARM_POOL) {
            return WarmPoolRules.enter(why, notice, observation);
        }
        return observation.hooks().isOpen(LifecycleTransition.TERMINATING)
                ? new CompleteLifecycle(LifecycleTransition.TERMINATING, reason(why))
                : Wait.forOthers(DataVolumeRules.TERMINATION, reason(why));
    }

    private Decision hold(String waitingFor, String why) {
        // Each replacement waits here for a while. Only a longer wait may mean that somebody wants the cluster to end.
        boolean isOverdue = observation.hasPassed(
                periodic.replaceTimeout(), observation.process().lifecycle().noticedAt());
        Fix fix = SuspendedProcesses.blocking(observation.group())
                .filter(_ -> observation.group().lacksInstances())
                .map(SuspendedProcesses::toResume)
                .orElse(isOverdue ? TO_GET_MEMBERS.then(TO_SHUT_DOWN) : TO_GET_MEMBERS);
        return TerminateHookHeartbeatRules.waitAndExtend(waitingFor, fix, reason(why), observation);
    }

    private LeavingNodeDataRules data() {
        return new LeavingNodeDataRules(observation);
    }

    private boolean mayBeHeld() {
        return TerminateHookHeartbeatRules.canWait(observation);
    }

    private static Rule ruleFor(TerminationNotice notice) {
        return notice.isCertain() ? Rule.LEAVE_CLUSTER : Rule.LEAVE_IF_AT_RISK;
    }

    private DecisionReason reason(String why) {
        return ruleFor(notice).because(why, notice.evidence());
    }
}
