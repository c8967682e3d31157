package io.etcdaws.membership.rules.advice;

import io.etcdaws.model.ClusterFinder;
import io.etcdaws.model.ClusterView;
import io.etcdaws.model.Observation;
import io.etcdaws.model.PeerState;
import io.etcdaws.model.aws.Instance;
import io.etcdaws.model.aws.InstanceId;
import io.etcdaws.model.aws.InstanceState;
import io.etcdaws.model.aws.Sighting;
import io.etcdaws.model.etcd.Member;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Why the etcd of an instance does not serve with quorum, and the one step that helps. All advice about a single node comes from here. */
public enum NodeFault {
    INSTANCE_STOPPED("start the instance: aws ec2 start-instances --instance-ids"),
    INSTANCE_STARTING("wait until the instance has booted"),
    ETCD_STOPPED("start etcd there (systemctl start etcd). If it waits or exits, see: journalctl -u etcd -u etcd-aws"),
    ETCD_HELD_BACK("etcd has no good data to start with here. To see what this node waits for, run: etcd-aws plan"),
    ETCD_HANGS("etcd hangs there. If it does not recover within a minute, restart it: systemctl restart etcd"),
    UNREACHABLE("open ports 2379 and 2380 between the nodes. If they are open, reboot the instance"),
    REJECTS(
            "correct the cause that its answer names. If it names none, check etcd.client-scheme, etcd.peer-scheme and etcd.tls.*"),
    CLIENT_PORT_UNREADABLE(UnreadableMembers.FIX),
    /** From outside, a member that is still reading its log looks the same. */
    CUT_OFF(
            "if etcd has just started there, wait a minute. Otherwise open port 2380 between the nodes, in both directions"),
    /** Nothing is wrong with this node. */
    TOO_FEW_OTHERS("nothing on that node: too few other members run");

    public static final String LAST_RESORT =
            "Terminate an instance only if it cannot come back, because its data is lost with it";

    private final String fix;

    NodeFault(String fix) {
        this.fix = fix;
    }

    public static String fixFor(Instance instance, Observation seen) {
        return of(instance, seen).fixFor(Stream.of(instance.id()));
    }

    /** The words after "bring back". They have the step for each instance, because only one of the steps may help. */
    public static String fixesFor(List<Instance> instances, Observation seen) {
        Map<NodeFault, List<InstanceId>> faults = instances.stream()
                .collect(Collectors.groupingBy(
                        it -> of(it, seen), TreeMap::new, Collectors.mapping(Instance::id, Collectors.toList())));
        return faults.entrySet().stream()
                .map(it -> it.getValue().stream().map(InstanceId::toString).collect(Collectors.joining(", ")) + ": "
                        + it.getKey().fixFor(it.getValue().stream()))
                .collect(Collectors.joining(". Bring back "));
    }

    private static NodeFault of(Instance instance, Observation seen) {
        PeerState etcd = seen.etcdOn(instance).orElse(PeerState.Silent.NOT_ASKED);
        NodeFault fault = of(instance.state(), etcd, seen);
        return seen.isSelf(instance.id()) ? fault.onThisNode(seen) : fault;
    }

    /** A node knows its own data, and no firewall is between it and its own etcd. */
    private NodeFault onThisNode(Observation seen) {
        if (seen.ownEtcdHangs()) {
            return ETCD_HANGS;
        }
        return this == ETCD_STOPPED
                        && seen.dataDirectory().lacksGoodData()
                        && !seen.clusters().serves()
                ? ETCD_HELD_BACK
                : this;
    }

    String fixFor(Stream<InstanceId> instances) {
        return this == INSTANCE_STOPPED ? fix + instances.map(id -> " " + id).collect(Collectors.joining()) : fix;
    }

    /** The fault of a member that does not serve with quorum. */
    public static NodeFault of(Member member, ClusterView view, Observation seen) {
        return of(
                seen.sightingOf(member).map(Sighting::state).orElse(InstanceState.RUNNING), view.stateOf(member), seen);
    }

    private static NodeFault of(InstanceState instance, PeerState etcd, Observation seen) {
        if (etcd instanceof PeerState.MemberWithData || etcd instanceof PeerState.Forming) {
            return doesQuorumRun(seen) ? CUT_OFF : TOO_FEW_OTHERS;
        }
        return switch (instance) {
            case STOPPING, STOPPED -> INSTANCE_STOPPED;
            case PENDING -> INSTANCE_STARTING;
            default -> ofRunningInstance(etcd);
        };
    }

    private static NodeFault ofRunningInstance(PeerState etcd) {
        if (etcd.hangs()) {
            return ETCD_HANGS;
        }
        if (etcd.runsUnreadably()) {
            return CLIENT_PORT_UNREADABLE;
        }
        if (etcd instanceof PeerState.Rejected) {
            return REJECTS;
        }
        return etcd instanceof PeerState.NotServing ? ETCD_STOPPED : UNREACHABLE;
    }

    private static boolean doesQuorumRun(Observation seen) {
        return seen.clusters().serves()
                || seen.clusters()
                        .view()
                        .filter(view -> view.voters().stream()
                                        .filter(voter -> !ClusterFinder.isUnresponsive(view.stateOf(voter)))
                                        .count()
                                >= ClusterView.quorumOf(view.voters().size()))
                        .isPresent();
    }

    /** Whether the member may serve although this machine cannot see that. */
    public boolean mayServeUnseen() {
        return this == UNREACHABLE || this == REJECTS || this == CLIENT_PORT_UNREADABLE;
    }
}
