package io.etcdaws.membership.rules.advice;

import io.etcdaws.model.ClusterFinder;
import io.etcdaws.model.ClusterView;
import io.etcdaws.model.Condition;
import io.etcdaws.model.Observation;
import io.etcdaws.model.PeerState;
import io.etcdaws.model.Self;
import io.etcdaws.model.aws.Instance;
import io.etcdaws.model.aws.InstanceId;
import io.etcdaws.model.aws.Sighting;
import io.etcdaws.model.etcd.Member;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Says how a cluster without quorum gets one again. It advises a restore first only if no other step can help. */
public record MissingQuorum(ClusterView view, Observation seen) {
    public static final String RESTORE = "etcd-aws snapshot restore latest";

    public static String toFinishRestoreOn(InstanceId node) {
        return "let the restore finish. If it was interrupted, run the same command again on " + node;
    }

    public Condition condition() {
        int voters = view.voters().size();
        Optional<InstanceId> restoring = seen.restoringNode();
        if (restoring.isPresent()) {
            return condition(
                    "has no quorum, and a restore is under way on " + restoring.get(),
                    toFinishRestoreOn(restoring.get()));
        }
        if (voters == 0) {
            return condition(
                    "has no quorum, and no member that answers knows the others",
                    "start etcd on the other nodes that have its data. If there are none: " + RESTORE);
        }
        List<Member> missing = view.voters().stream()
                .filter(voter -> ClusterFinder.isUnresponsive(view.stateOf(voter)))
                .toList();
        List<Member> gone = missing.stream().filter(seen::isGone).toList();
        if (voters - gone.size() < ClusterView.quorumOf(voters)) {
            return condition(
                    "has lost its quorum for good: " + gone.size() + " of its " + voters
                            + " voters were on instances that are gone (" + names(gone) + ")",
                    toRestoreWithout(gone));
        }
        String finding = "has no quorum: etcd runs on " + (voters - missing.size()) + " of its " + voters + " voters";
        Optional<Member> emptied = Self.in(view, seen).filter(missing::contains).filter(this::hasLostItsData);
        List<Member> lost =
                Stream.concat(gone.stream(), emptied.stream()).distinct().toList();
        String fix = voters - lost.size() < ClusterView.quorumOf(voters)
                ? toRestoreWithout(lost)
                : toBringBack(
                        missing.stream().filter(voter -> !lost.contains(voter)).toList());
        return emptied.isEmpty()
                ? condition(finding, fix)
                : condition(
                        finding + ", and this node's member cannot vote, because its data directory is empty",
                        "put this node's data back if you have moved it. Otherwise " + fix);
    }

    private boolean hasLostItsData(Member own) {
        return seen.dataDirectory().isEmpty() && (own.started() || Self.hasRunHere(own, view, seen));
    }

    private Condition condition(String finding, String fix) {
        return new Condition(Condition.Kind.NO_QUORUM, "cluster " + view.id() + " " + finding, fix);
    }

    private String toBringBack(List<Member> missing) {
        if (missing.isEmpty()) {
            return "check that the members can reach each other on their peer port";
        }
        Map<NodeFault, List<Member>> faults = missing.stream()
                .collect(Collectors.groupingBy(
                        voter -> NodeFault.of(voter, view, seen), TreeMap::new, Collectors.toList()));
        return faults.entrySet().stream()
                        .map(it -> names(it.getValue()) + ": " + it.getKey().fixFor(instancesOf(it.getValue())))
                        .collect(Collectors.joining(". Bring back ", "bring back ", ""))
                + ". " + NodeFault.LAST_RESORT + ". Only if too few come back: "
                + RESTORE;
    }

    private Stream<InstanceId> instancesOf(List<Member> members) {
        return members.stream().flatMap(it -> seen.sightingOf(it).flatMap(Sighting::instance).stream());
    }

    /** A node that has data may have later changes than the newest snapshot. */
    private String toRestoreWithout(List<Member> lost) {
        List<Member> left =
                view.voters().stream().filter(voter -> !lost.contains(voter)).toList();
        String where = left.isEmpty() ? "one node" : "a node that still has its data (" + names(left) + ")";
        return "restore a snapshot on " + where + ": " + RESTORE
                + ". The others then join it. See \"Quorum lost\" in docs/runbooks.md";
    }

    private static String names(List<Member> members) {
        return members.stream().map(Member::toString).collect(Collectors.joining(", "));
    }

    /** Whether no other instance of the group can run a member, and no member outside the group answers. */
    public static boolean isAlone(Observation seen) {
        return seen.otherInstances().allMatch(it -> it.state().terminal())
                && seen.peers().entrySet().stream()
                        .noneMatch(peer -> !peer.getKey().equals(seen.self().address())
                                && peer.getValue() instanceof PeerState.MemberWithData);
    }

    /** What a node with bad data advises before a restore. The text ends where the advice to restore begins. */
    public static String beforeRestoreOfBadData(Observation seen) {
        if (isAlone(seen)) {
            return "the group has no other node, so ";
        }
        List<Instance> down = seen.otherInstances()
                .filter(it -> !it.state().terminal()
                        && seen.etcdOn(it).flatMap(PeerState::reportedCluster).isEmpty())
                .toList();
        String first = down.isEmpty()
                ? "etcd already runs on the other nodes"
                : "bring back " + NodeFault.fixesFor(down, seen);
        return first + ". If the others cannot have a quorum without this node, ";
    }
}
