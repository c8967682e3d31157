package io.etcdaws.membership.rules.advice;

import io.etcdaws.model.ClusterFinder;
import io.etcdaws.model.ClusterView;
import io.etcdaws.model.Observation;
import io.etcdaws.model.PeerState;
import io.etcdaws.model.advice.EtcdAwsCommand;
import io.etcdaws.model.advice.ExternalCommand;
import io.etcdaws.model.advice.Fix;
import io.etcdaws.model.advice.ManualPage;
import io.etcdaws.model.aws.Instance;
import io.etcdaws.model.aws.InstanceId;
import io.etcdaws.model.aws.InstanceSighting;
import io.etcdaws.model.aws.InstanceState;
import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.model.etcd.HostAddress;
import io.etcdaws.model.etcd.Member;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Why the etcd of an instance does not serve with quorum, and the step that helps. If nothing shows the cause, the step says where to look. {@link LocalEtcdAdvice} knows more about this node. */
public enum NodeFaultAdvice {
    INSTANCE_STOPPED,
    INSTANCE_STARTING,
    INSTANCE_UNDESCRIBED,
    /** No node can see whether the etcd of another one was stopped, waits, or exits. */
    ETCD_STOPPED,
    /** etcd does not run on another node, and has never run there as a member of the cluster that serves. */
    NOT_JOINED,
    ETCD_HANGS,
    /** Nothing shows whether etcd runs on this node. */
    OWN_SILENCE,
    /** etcd answers only at an IPv4 address of the instance, and {@code group.ip-family} does not choose IPv4. */
    ONLY_AT_IPV4,
    ONLY_AT_IPV6,
    UNREACHABLE,
    /** The instance is unreachable, and either it or this node uses IPv6 while the other does not. */
    UNREACHABLE_IN_OTHER_FAMILY,
    REJECTS,
    CLIENT_PORT_UNREADABLE,
    /** etcd runs, but for another cluster than the one that serves. */
    OTHER_CLUSTER,
    /** etcd runs, but does not reach the quorum that is running. From outside, a member that is still reading its log looks the same. */
    CUT_OFF,
    /** Nothing is wrong with the node, but too few other members run. */
    TOO_FEW_OTHERS;

    public static final String LAST_RESORT =
            "Terminate an instance only if it cannot come back, because its data is lost with it";

    public static final Fix FIX_FOR_OWN_SILENCE = Fix.of(
                    "check whether this machine is overloaded, and whether etcd runs", ExternalCommand.STATE_OF_ETCD)
            .then("if etcd runs, and does not answer within a minute, restart it", ExternalCommand.RESTART_ETCD.here());

    static final Fix FIX_FOR_QUOTED_ERROR =
            Fix.of("if this lasts, correct the cause of the error that etcd's log repeats");

    /** The first step for a node that reaches no other one. */
    public static final Fix FIX_FOR_ISOLATION = Fix.of(
                    "see whether the cluster serves. Run on another node", EtcdAwsCommand.STATUS)
            .at(Fix.Machine.ONE)
            .then("if it does, check the network between this node and the others");

    public static Fix fixFor(Instance instance, Observation seen) {
        return of(instance, seen).fixFor(List.of(instance.id()));
    }

    /** Returns a fix with the step for each instance, because only one of the steps may help. */
    public static Fix toBringBack(List<Instance> instances, Observation seen) {
        Map<InstanceId, NodeFaultAdvice> faults =
                instances.stream().collect(Collectors.toMap(Instance::id, it -> of(it, seen)));
        return toBringBack(
                instances.stream().map(Instance::id).toList(),
                id -> Objects.requireNonNull(faults.get(id)),
                Optional::of);
    }

    public static NodeFaultAdvice of(Instance instance, Observation seen) {
        Optional<HostAddress> other = IpFamilyMismatch.on(instance, seen);
        if (other.isPresent()) {
            return other.get().isIpv6() ? ONLY_AT_IPV6 : ONLY_AT_IPV4;
        }
        PeerState etcd = seen.etcdOn(instance).orElse(PeerState.Silent.NOT_ASKED);
        NodeFaultAdvice fault = of(instance.state(), etcd, seen);
        if (fault == UNREACHABLE
                && instance.address().stream().anyMatch(seen.self().address()::isInOtherFamilyThan)) {
            return UNREACHABLE_IN_OTHER_FAMILY;
        }
        if (seen.isSelf(instance.id()) && seen.isOwnEtcdSilent()) {
            // No firewall is between this node and its own etcd.
            return seen.ownEtcdHangs() ? ETCD_HANGS : OWN_SILENCE;
        }
        return fault == ETCD_STOPPED && hasYetToJoin(instance, seen) ? NOT_JOINED : fault;
    }

    private static boolean hasYetToJoin(Instance instance, Observation seen) {
        return seen.clusters().withQuorum().stream()
                .map(view -> view.members().stream().filter(Member::started).toList())
                .anyMatch(started -> seen.expectedWithout(started).contains(instance));
    }

    /** The same for instances or members, which the fix names. */
    static <T> Fix toBringBack(
            List<T> missing, Function<T, NodeFaultAdvice> fault, Function<T, Optional<InstanceId>> instance) {
        Map<NodeFaultAdvice, List<T>> faults =
                missing.stream().collect(Collectors.groupingBy(fault, TreeMap::new, Collectors.toList()));
        return faults.entrySet().stream()
                .map(same -> same.getKey()
                        .fixFor(same.getValue().stream()
                                .flatMap(it -> instance.apply(it).stream())
                                .toList())
                        .after("bring back "
                                + same.getValue().stream().map(String::valueOf).collect(Collectors.joining(", "))
                                + ": "))
                .reduce(Fix.NONE, Fix::then);
    }

    private Fix fixFor(List<InstanceId> instances) {
        return switch (this) {
            case INSTANCE_STOPPED -> Fix.of("start the instance", ExternalCommand.startInstances(instances));
            case INSTANCE_STARTING -> Fix.of("wait until the instance has booted");
            case INSTANCE_UNDESCRIBED ->
                Fix.of("EC2 does not answer for the instance; see "
                        + ManualPage.RUNBOOKS.section("A zone is disrupted"));
            case ETCD_STOPPED ->
                Fix.on(instances, "see why etcd does not run there", EtcdAwsCommand.STATUS)
                        .then(Fix.on(instances, "if it was only stopped, start it", ExternalCommand.START_ETCD));
            case NOT_JOINED ->
                Fix.on(
                                instances,
                                "wait while the node joins. If this lasts, only that node knows why",
                                EtcdAwsCommand.STATUS)
                        .then("if etcd-aws is not installed there, see "
                                + ManualPage.RUNBOOKS.section("A node does not join"));
            case ETCD_HANGS ->
                Fix.on(
                        instances,
                        "etcd hangs there. If it does not recover within a minute, restart it",
                        ExternalCommand.RESTART_ETCD);
            case OWN_SILENCE -> FIX_FOR_OWN_SILENCE;
            case ONLY_AT_IPV4, ONLY_AT_IPV6 -> IpFamilyMismatch.toUse(this == ONLY_AT_IPV6);
            case UNREACHABLE_IN_OTHER_FAMILY ->
                Fix.of(
                                "only one of this node and that instance uses IPv6. Give all instances an address in the IP family of the cluster, and set group.ip-family to it")
                        .then(UNREACHABLE.fixFor(instances).after("if both have both families, "));
            case UNREACHABLE ->
                Fix.on(instances, "see whether the instance or the network has failed", ExternalCommand.STATE_OF_ETCD)
                        .then(
                                "if that works, check that ports 2379 and 2380, or the ports that you have set, are open between the nodes. If you cannot log in, reboot the instance");
            case REJECTS ->
                Fix.of(
                        "correct the cause that its answer names. If it names none, check etcd.client-scheme, etcd.peer-scheme, etcd.tls.* and etcd.peer-tls.*");
            case CLIENT_PORT_UNREADABLE -> Fix.of(ClientPortFailures.FIX);
            case OTHER_CLUSTER ->
                Fix.on(
                        instances,
                        "its etcd belongs to another cluster than the one that serves. That node knows why",
                        EtcdAwsCommand.STATUS);
            case CUT_OFF ->
                Fix.on(
                        instances,
                        "if etcd has just started there, wait a minute. Otherwise see what that node knows",
                        EtcdAwsCommand.STATUS);
            case TOO_FEW_OTHERS -> Fix.of("nothing on that node: too few other members run");
        };
    }

    /** Returns the fault of a member that does not serve with quorum. */
    public static NodeFaultAdvice of(Member member, ClusterView view, Observation seen) {
        return of(
                seen.sightingOf(member).map(InstanceSighting::state).orElse(InstanceState.RUNNING),
                view.stateOf(member),
                seen);
    }

    private static NodeFaultAdvice of(InstanceState instance, PeerState etcd, Observation seen) {
        if (etcd instanceof PeerState.MemberWithData || etcd instanceof PeerState.Forming) {
            Optional<ClusterId> its = ClusterFinder.clusterOf(etcd);
            if (seen.clusters()
                    .serving()
                    .filter(id -> !its.equals(Optional.of(id)))
                    .isPresent()) {
                return OTHER_CLUSTER;
            }
            return doesQuorumRun(seen) ? CUT_OFF : TOO_FEW_OTHERS;
        }
        return switch (instance) {
            case STOPPING, STOPPED -> INSTANCE_STOPPED;
            case PENDING -> INSTANCE_STARTING;
            case UNDESCRIBED -> INSTANCE_UNDESCRIBED;
            default -> ofRunningInstance(etcd);
        };
    }

    private static NodeFaultAdvice ofRunningInstance(PeerState etcd) {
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
                || seen.clusters().view().stream()
                        .anyMatch(
                                view -> view.margin(voter -> !ClusterFinder.isUnresponsive(view.stateOf(voter))) >= 0);
    }

    /** Returns whether the member may serve although this machine cannot see that. */
    public boolean mayServeUnseen() {
        return this == UNREACHABLE || this == INSTANCE_UNDESCRIBED || this == REJECTS || this == CLIENT_PORT_UNREADABLE;
    }
}
