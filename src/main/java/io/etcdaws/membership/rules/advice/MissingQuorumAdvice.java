package io.etcdaws.membership.rules.advice;

import io.etcdaws.membership.rules.marks.MarkRules;
import io.etcdaws.model.ClusterFinder;
import io.etcdaws.model.ClusterView;
import io.etcdaws.model.Observation;
import io.etcdaws.model.OwnMemberFinder;
import io.etcdaws.model.PeerState;
import io.etcdaws.model.advice.EtcdAwsCommand;
import io.etcdaws.model.advice.Fix;
import io.etcdaws.model.advice.ManualPage;
import io.etcdaws.model.advice.Problem;
import io.etcdaws.model.advice.ShellCommand;
import io.etcdaws.model.aws.Instance;
import io.etcdaws.model.aws.InstanceSighting;
import io.etcdaws.model.check.Finding;
import io.etcdaws.model.etcd.Member;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Says how a cluster without quorum gets one again. It advises a restore first only if no other step can help. */
public record MissingQuorumAdvice(ClusterView view, Observation seen) {

    public Finding condition() {
        int voters = view.voters().size();
        Optional<Problem> restore = UnfinishedRestore.in(seen).map(UnfinishedRestore::problem);
        if (restore.isPresent()) {
            return new Finding(
                    Finding.Kind.NO_QUORUM, restore.get().after("cluster " + view.id() + " has no quorum, and "));
        }
        if (voters == 0) {
            return condition(
                    "has no quorum, and no member that answers knows the others",
                    Fix.of(
                            "start etcd on the other nodes that have its data. If there are none, restore the cluster",
                            EtcdAwsCommand.RESTORE_LATEST));
        }
        List<Member> missing = view.voters().stream()
                .filter(voter -> ClusterFinder.isUnresponsive(view.stateOf(voter)))
                .toList();
        List<Member> gone = missing.stream().filter(seen::isGone).toList();
        if (view.margin(it -> !gone.contains(it)) < 0) {
            return condition(
                    "has lost its quorum for good: " + gone.size() + " of its " + voters
                            + " voters were on instances that are gone (" + names(gone) + ")",
                    toRestoreWithout(gone, EtcdAwsCommand.RESTORE_LATEST));
        }
        boolean mayElect = view.margin(it -> !missing.contains(it)) >= 0;
        String answering = "etcd answers on " + (voters - missing.size()) + " of its " + voters + " voters";
        String finding = NodeFaultAdvice.mayBeIsolated(seen)
                ? "has no quorum that this node can see, and " + NodeFaultAdvice.MAY_BE_ISOLATED
                : mayElect
                        ? "may be electing a leader: " + answering + ", but serves on none"
                        : "has no quorum: " + answering;
        Optional<Member> emptied =
                OwnMemberFinder.in(view, seen).filter(missing::contains).filter(this::hasLostItsData);
        List<Member> lost =
                Stream.concat(gone.stream(), emptied.stream()).distinct().toList();
        List<Member> awaited =
                missing.stream().filter(voter -> !lost.contains(voter)).toList();

        Fix fix = mayElect ? toElectLeader(awaited) : toBringBack(awaited, lost);
        if (emptied.isEmpty()) {
            return condition(finding, fix);
        }
        if (view.margin(it -> !lost.contains(it)) < 0) {
            fix = toRestoreBesideEmptyDisks(lost);
        } else if (areStopped(awaited)) {
            // A node that has its data starts etcd by itself, so the others have probably lost theirs, too.
            fix = toRestoreBesideEmptyDisks(missing)
                    .then("no restore is needed if you can start etcd with its data on " + names(awaited));
        }
        return condition(
                finding + ", and this node's member cannot vote, because its data directory is empty",
                fix.after("put this node's data back if you have moved it. Otherwise "));
    }

    /**
     * Returns whether etcd is stopped on all of these members. No node can see whether such a member still has its data, or has lost
     * it and waits for a quorum.
     */
    private boolean areStopped(List<Member> members) {
        return !members.isEmpty()
                && members.stream()
                        .allMatch(it -> NodeFaultAdvice.of(it, view, seen).isStopped());
    }

    private boolean hasLostItsData(Member own) {
        return seen.dataDirectory().isEmpty() && (own.started() || new MarkRules(seen).mayHaveRun(own, view));
    }

    private Finding condition(String finding, Fix fix) {
        return new Finding(
                Finding.Kind.NO_QUORUM,
                "cluster " + view.id() + " " + finding,
                NodeFaultAdvice.unlessIsolated(fix, seen));
    }

    /** Enough voters answer for a quorum, so no restore is needed. */
    private Fix toElectLeader(List<Member> missing) {
        return Fix.of(
                        "wait a minute. If the members elect no leader, see the error that a member's etcd repeats. Run on its node",
                        EtcdAwsCommand.STATUS)
                .at(Fix.Machine.ONE)
                .then(stepsFor(missing));
    }

    private Fix stepsFor(List<Member> missing) {
        return NodeFaultAdvice.toBringBack(
                missing,
                (it, on) -> NodeFaultAdvice.of(it, view, seen).fixOn(on),
                it -> seen.sightingOf(it).flatMap(InstanceSighting::instance),
                Member::toString);
    }

    private Fix toBringBack(List<Member> missing, List<Member> lost) {
        Fix toReturn = stepsFor(missing).then(NodeFaultAdvice.LAST_RESORT);
        if (areStopped(missing)) {
            return toReturn.then(toRestoreWithout(
                            Stream.concat(lost.stream(), missing.stream()).toList(), EtcdAwsCommand.RESTORE_LATEST)
                    .after("etcd cannot start where the data directory is empty. If too few nodes have their data, "));
        }
        return toReturn.then("only if too few come back, restore the cluster", EtcdAwsCommand.RESTORE_LATEST);
    }

    /** Advises a restore while this node's disk is empty. A node with data cannot see the empty disk, so it would refuse a plain restore. */
    private Fix toRestoreBesideEmptyDisks(List<Member> lost) {
        return toRestoreWithout(
                lost,
                lost.containsAll(view.voters()) ? EtcdAwsCommand.RESTORE_LATEST : EtcdAwsCommand.RESTORE_WHAT_IS_LEFT);
    }

    /** Advises a restore on a node that still has data, if there is one, because that node may have later changes than the newest snapshot. */
    private Fix toRestoreWithout(List<Member> lost, ShellCommand restore) {
        List<Member> left =
                view.voters().stream().filter(voter -> !lost.contains(voter)).toList();
        String where = left.isEmpty() ? "one node" : "a node that still has its data (" + names(left) + ")";
        return Fix.of("restore the cluster on " + where, restore)
                .at(Fix.Machine.ONE)
                .then("the others then join it. See " + ManualPage.RUNBOOKS.section("Quorum lost"));
    }

    private static String names(List<Member> members) {
        return members.stream().map(Member::toString).collect(Collectors.joining(", "));
    }

    /** Returns whether no other instance of the group can run a member, and no member outside the group answers. */
    public static boolean isAlone(Observation seen) {
        return seen.otherInstances().allMatch(it -> it.state().terminal())
                && seen.peers().entrySet().stream()
                        .noneMatch(peer -> !peer.getKey().equals(seen.self().address())
                                && peer.getValue() instanceof PeerState.MemberWithData);
    }

    /** Returns the fix for a node with bad data. {@code restore} says where and how to restore, which is the last step. */
    public static Fix toReplaceBadData(Observation seen, String restore) {
        Fix last = Fix.of(restore, EtcdAwsCommand.RESTORE_LATEST);
        if (isAlone(seen)) {
            return last.after("the group has no other node, so ");
        }
        List<Instance> down = seen.otherInstances()
                .filter(it -> !it.state().terminal()
                        && seen.etcdOn(it).flatMap(PeerState::reportedCluster).isEmpty())
                .toList();
        Fix first = down.isEmpty() ? Fix.NONE : NodeFaultAdvice.toBringBack(down, seen);
        return first.then(last.after("if the others cannot have a quorum without this node, "));
    }
}
