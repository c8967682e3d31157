package io.etcdaws.membership;

import io.etcdaws.membership.Decision.ChangeMembership;
import io.etcdaws.membership.Decision.CompleteLifecycle;
import io.etcdaws.membership.Decision.Refuse;
import io.etcdaws.membership.Decision.Wait;
import io.etcdaws.membership.Decision.WritePeersFile;
import io.etcdaws.membership.MembershipChange.Remove;
import io.etcdaws.membership.PeerState.NotServing;
import io.etcdaws.membership.PeerState.Serving;
import io.etcdaws.membership.Policy.Role;
import java.util.List;
import java.util.Optional;

/** Decides what this node does next, by the first {@link Rule} that applies. The same observation and policy always give the same decision. */
public final class Decider {
    private final Observation observation;
    private final Policy policy;

    private Decider(Observation observation, Policy policy) {
        this.observation = observation;
        this.policy = policy;
    }

    public static Decision decide(Observation observation, Policy policy) {
        Decider decider = new Decider(observation, policy);
        FoundClusters found = ClusterFinder.find(observation);
        return policy.role() == Role.PROXY ? decider.followMembers(found) : decider.decideForMember(found);
    }

    private Decision decideForMember(FoundClusters found) {
        return Restoring.decide(found, observation, policy)
                .or(() -> Leaving.decideIfTerminating(found, observation, policy))
                .or(() -> OwnData.refuseDataWithoutLog(observation.dataDirectory()))
                .or(() -> OwnData.refuseCopiedData(observation))
                .or(() -> OwnData.stopDuplicateMember(observation, policy))
                .or(() -> OldData.decide(found, observation, policy))
                .or(() -> refuseSeveralClusters(found))
                .or(() -> GroupLoss.decide(observation, policy))
                .or(this::completeWarmPoolLaunch)
                .orElseGet(() -> decideByClusterState(found));
    }

    private Optional<Decision> refuseSeveralClusters(FoundClusters found) {
        return found.isSeveral() && found.serves() ? Optional.of(decideForSeveralClusters(found)) : Optional.empty();
    }

    /** Completes the launch hook of a new instance in the warm pool, because it only joins when it leaves the pool. */
    private Optional<Decision> completeWarmPoolLaunch() {
        boolean isNew = !observation.dataDirectory().holdsData();
        if (policy.periodic().isEmpty() || !isNew || observation.continuity().lifecycleHandled()) {
            return Optional.empty();
        }
        return observation
                .lifecycle()
                .filter(state -> state.standing() == LifecycleState.Standing.WARM_POOL)
                .filter(state -> state.waitsAt(Transition.LAUNCHING))
                .map(state -> new CompleteLifecycle(
                        Transition.LAUNCHING,
                        Rule.ENTER_WARM_POOL.because(
                                "this instance goes to the warm pool; it joins the cluster when it leaves the pool",
                                "lifecycle state: " + state)));
    }

    /** Decides for a node that is not terminating, after the group's answer was confirmed. */
    private Decision decideByClusterState(FoundClusters found) {
        return switch (found.kind()) {
            case QUORUM -> {
                ClusterView view = found.view().orElseThrow();
                yield Leaving.decideIfAtRisk(view, observation, policy).orElseGet(() -> decideWithQuorum(view));
            }
            case NO_QUORUM -> decideWithoutQuorum(found.view().orElseThrow());
            case NO_RELIABLE_LIST -> waitForReliableList(found.ids().get(0));
            case SEVERAL_WITH_QUORUM, SEVERAL_WITHOUT_QUORUM -> decideForSeveralClusters(found);
            case NOTHING ->
                observation.dataDirectory().holdsData()
                        ? startWithOwnData("no other etcd answers")
                        : Forming.decide(observation, policy);
        };
    }

    private Decision decideWithQuorum(ClusterView view) {
        Optional<Member> own = Self.in(view, observation);
        if (own.isEmpty()) {
            Optional<ClusterId> ofData = observation.dataDirectory().cluster();
            return ofData.isPresent() && !ofData.get().equals(view.id())
                    ? startWithOwnData("this group runs cluster " + view.id()
                            + ", but the data belongs to another cluster that is not known to be replaced")
                    : Joining.decide(view, observation, policy);
        }
        if (!own.get().started() && !observation.dataDirectory().isOf(own.get())) {
            return startAsAddedMember(own.get(), view);
        }
        return observation.dataDirectory().isEmpty()
                ? replaceLostDisk(own.get(), view)
                : continueAsMember(own.get(), view);
    }

    private Decision continueAsMember(Member own, ClusterView view) {
        WritePeersFile file = fileOfMember(own, view);
        return policy.periodic()
                .filter(periodic -> observation.continuity().settled() && view.healthy(own))
                .map(periodic -> new PeriodicRules(own, view, observation, policy, periodic).decide(file.content()))
                .orElse(file);
    }

    private WritePeersFile fileOfMember(Member own, ClusterView view) {
        String why = observation.ownEtcdHangs()
                ? "this node is a member of the cluster, but its etcd does not answer"
                : "this node is a member of the cluster, so etcd continues with its data";
        return new WritePeersFile(
                InitialClusters.toFormAgain(view, observation, policy),
                Rule.CONTINUE_AS_MEMBER.because(why, "listed as " + own.details()));
    }

    private Decision replaceLostDisk(Member own, ClusterView view) {
        String lost = "this node's data directory is empty, but the cluster still lists it as a member";
        // Only a refused connection proves that no etcd runs here. Silence means that it hangs.
        PeerState here = observation.ownEtcd();
        if (!(here instanceof NotServing) || !Removal.isUnresponsive(own, view)) {
            return Wait.untilSafe(
                    "etcd on this node to stop",
                    here instanceof Serving
                            ? "if etcd keeps its data in another directory, set etcd.data-dir to it. If the data was"
                                    + " deleted while etcd ran, stop etcd on this node"
                            : "stop etcd on this node",
                    Rule.REPLACE_LOST_DISK.because(
                            lost + ", and etcd may still run here", here.describe(), Describe.member(own, view)));
        }
        Optional<String> guard = Removal.guardQuorum(own, view);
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

    private Decision startAsAddedMember(Member own, ClusterView view) {
        return waitIfDataMayBeForeign(own, view).orElseGet(() -> writeFileToJoin(own, view));
    }

    /** Waits if the data may belong to another member: etcd would continue as that one and ignore the peers file. */
    private Optional<Decision> waitIfDataMayBeForeign(Member own, ClusterView view) {
        PeerState here = observation.peers().getOrDefault(observation.self().address(), new NotServing());
        List<String> evidence = List.of("listed as " + own.details(), here.describe());
        if (ClusterFinder.waitsFor(here).filter(id -> !id.equals(view.id())).isPresent()) {
            String why = "the cluster lists this node, but the etcd that runs here belongs to another cluster";
            return Optional.of(Wait.untilSafe(
                    "etcd on this node to stop",
                    "stop etcd on this node, rename the directory member in its data directory, and start it again",
                    Rule.START_AS_ADDED_MEMBER.because(why, evidence)));
        }
        boolean fileAndData = observation.continuity().settled()
                && observation.dataDirectory().holdsData();
        if (fileAndData && here instanceof NotServing) {
            String why = "the peers file is in place, but etcd does not run; its data may belong to a removed"
                    + " member or another cluster";
            return Optional.of(Wait.untilSafe(
                    "etcd to start on this node",
                    "start etcd. If it keeps failing, rename the directory member in its data directory and start it again",
                    Rule.START_AS_ADDED_MEMBER.because(why, evidence)));
        }
        return Optional.empty();
    }

    private Decision writeFileToJoin(Member own, ClusterView view) {
        if (!hasVersion(view)) {
            String why = "etcd can only join a cluster that reports its version";
            return Wait.untilSafe(
                    "cluster " + view.id() + " to report its version",
                    "start the other members that have its data. If you restore a snapshot, do so on one node only;"
                            + " the others then join",
                    Rule.START_AS_ADDED_MEMBER.because(why, "listed as " + own.details()));
        }
        return waitForOutdatedMember(own, view)
                .orElseGet(() -> new WritePeersFile(
                        InitialClusters.toJoin(view, observation),
                        Rule.START_AS_ADDED_MEMBER.because(
                                "the cluster has added this node, and its etcd has not started yet",
                                "listed as " + own.details())));
    }

    private static boolean hasVersion(ClusterView view) {
        return view.members().stream()
                // etcd asks the other members at their peer URLs.
                .filter(member -> !view.moved().contains(member.id()))
                .map(view::stateOf)
                .anyMatch(PeerState::reportsClusterVersion);
    }

    private Optional<Decision> waitForOutdatedMember(Member own, ClusterView view) {
        return view.members().stream()
                .filter(member -> view.stateOf(member).reportedMembers().stream()
                        .anyMatch(other -> !other.id().equals(own.id()) && Self.isHere(other, observation)))
                .findFirst()
                .map(member -> Wait.forOthers(
                        member + " to learn about this node",
                        Rule.START_AS_ADDED_MEMBER.because(
                                member + " still lists another member at this node's address, so etcd would start"
                                        + " with the wrong id and stop",
                                "listed as " + own.details(),
                                Describe.member(member, view))));
    }

    private Decision startWithOwnData(String why) {
        return OwnData.decide(why, observation, policy);
    }

    private Decision decideWithoutQuorum(ClusterView view) {
        if (observation.dataDirectory().holdsData()) {
            return startWithOwnData("its cluster has no quorum until more members start");
        }
        Optional<Member> own = Self.in(view, observation);
        // etcd refuses to join at another address than the list says, and only a quorum can correct the list.
        if (own.isPresent() && !own.get().started() && !Self.isElsewhere(own.get(), observation)) {
            return startAsAddedMember(own.get(), view);
        }
        boolean mayHoldData = observation.dataDirectory().isUnknown() && observation.peersFilePresent();
        if (own.isPresent() && mayHoldData) {
            // The old file may say `new`, and members that lost their data could form a second cluster with it.
            String why = "this node is a member of a cluster that has no quorum until more members start";
            return new WritePeersFile(
                    InitialClusters.toJoin(view, observation),
                    Rule.START_WITH_OWN_DATA.because(
                            why, "listed as " + own.get().details()));
        }
        return waitForQuorum(view, own);
    }

    private Decision waitForQuorum(ClusterView view, Optional<Member> own) {
        boolean unseenData = own.isPresent() && observation.dataDirectory().isUnknown();
        String fix =
                "start etcd on the missing members. If they are gone for good, run on one node: etcd-aws snapshot restore latest"
                        + (unseenData ? ". If this node has its data, set etcd.data-dir to its directory" : "");
        String why = "cluster " + view.id() + " has no quorum, so no node can join it";
        return Wait.untilSafe(
                "the cluster to regain quorum", fix, Rule.WAIT_FOR_QUORUM.because(why, Describe.members(view)));
    }

    private Decision waitForReliableList(ClusterId cluster) {
        if (observation.dataDirectory().holdsData()) {
            return startWithOwnData("no reliable member list was found");
        }
        return Wait.untilSafe(
                "a reliable member list: the leader's, or one that a majority of the members agrees on",
                "check the network between this node and the other members",
                Rule.WAIT_FOR_QUORUM.because(
                        "cluster " + cluster + " serves, but its leader does not answer this node"));
    }

    private Decision decideForSeveralClusters(FoundClusters found) {
        boolean starts =
                policy.role() == Role.MEMBER && !observation.continuity().settled();
        if (starts && observation.dataDirectory().holdsData()) {
            return startWithOwnData("the group has members of more than one cluster");
        }
        String fix = FoundClusters.FIX_FOR_SEVERAL;
        Reason reason = Rule.SEVERAL_CLUSTERS.because(
                "the group has members of more than one cluster: " + found.ids(), Describe.peers(observation));
        return found.serves() ? new Refuse(fix, reason) : Wait.untilSafe("one cluster with quorum", fix, reason);
    }

    private Decision followMembers(FoundClusters found) {
        if (found.isSeveral()) {
            return decideForSeveralClusters(found);
        }
        String group = observation.group().name();
        if (found.withQuorum().isEmpty()) {
            return Wait.forOthers(
                    "a cluster with quorum in group " + group,
                    Rule.FOLLOW_MEMBERS.because("no cluster serves there yet"));
        }
        ClusterView view = found.withQuorum().get();
        List<String> members = view.members().stream().map(Member::details).toList();
        return new WritePeersFile(
                InitialClusters.forProxy(view, observation),
                Rule.FOLLOW_MEMBERS.because("this machine is a proxy for group " + group, members));
    }
}
