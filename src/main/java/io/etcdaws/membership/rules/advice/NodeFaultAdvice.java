package io.etcdaws.membership.rules.advice;

import static io.etcdaws.model.advice.EtcdAwsCommand.STATUS;

import io.etcdaws.model.ClusterFinder;
import io.etcdaws.model.ClusterView;
import io.etcdaws.model.Observation;
import io.etcdaws.model.OwnMemberFinder;
import io.etcdaws.model.PeerState;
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
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * The step that helps an etcd that does not serve with quorum. If nothing shows the cause, the step says where to look.
 * {@link LocalEtcdAdvice} knows more about this node.
 */
public record NodeFaultAdvice(InstanceState machine, PeerState etcd, Observation seen) {
    public static final String LAST_RESORT =
            "Terminate an instance only if it cannot come back, because its data is lost with it";

    public static final Fix FIX_FOR_OWN_SILENCE = Fix.of(
                    "check whether this machine is overloaded, and whether etcd runs", ExternalCommand.STATE_OF_ETCD)
            .then("if etcd runs, and does not answer within a minute, restart it", ExternalCommand.RESTART_ETCD.here());

    static final Fix FIX_FOR_QUOTED_ERROR =
            Fix.of("if this lasts, correct the cause of the error that etcd's log repeats");

    public static final String MAY_BE_ISOLATED = "this node may be the isolated one";

    private static final Fix FIX_FOR_ISOLATION = Fix.of(
                    "before any restart or restore, see whether the cluster serves. Run on a node that this one cannot reach",
                    STATUS)
            .at(Fix.Machine.ONE)
            .then("if it does, check the network between this node and the others");

    /** Returns whether this node sees no quorum, although the nodes that it cannot reach could have one. Without a member list, one such node is enough if the group has had a cluster. */
    public static boolean mayBeIsolated(Observation seen) {
        if (seen.clusters().serves()) {
            return false;
        }
        return seen.clusters()
                .view()
                .filter(view -> !view.voters().isEmpty())
                .map(view -> view.margin(it -> !seen.isGone(it)
                                && !OwnMemberFinder.isHere(it, seen)
                                && of(it, view, seen).mayServeUnseen())
                        >= 0)
                .orElseGet(() -> (seen.tag().isPresent() || seen.reachesNoOther())
                        && seen.otherInstances().anyMatch(it -> of(it, seen).mayServeUnseen()));
    }

    /** Begins the fix with a look from another node if this one may be isolated, because the fix could then stop a healthy cluster. */
    public static Fix unlessIsolated(Fix fix, Observation seen) {
        return mayBeIsolated(seen) ? FIX_FOR_ISOLATION.then(fix.after("otherwise ")) : fix;
    }

    public static NodeFaultAdvice of(Instance instance, Observation seen) {
        return new NodeFaultAdvice(instance.state(), seen.etcdOn(instance).orElse(PeerState.Silent.NOT_ASKED), seen);
    }

    public static NodeFaultAdvice of(Member member, ClusterView view, Observation seen) {
        InstanceState machine =
                seen.sightingOf(member).map(InstanceSighting::state).orElse(InstanceState.RUNNING);
        return new NodeFaultAdvice(machine, view.stateOf(member), seen);
    }

    /** Returns a fix with the step for each instance, because only one of the steps may help. */
    public static Fix toBringBack(List<Instance> instances, Observation seen) {
        return unlessIsolated(
                toBringBack(instances, (it, on) -> fixFor(it, on, seen), it -> Optional.of(it.id()), Instance::id),
                seen);
    }

    /** The same for instances or members. Those that need the same step share it. */
    static <T> Fix toBringBack(
            List<T> missing,
            BiFunction<T, List<InstanceId>, Fix> step,
            Function<T, Optional<InstanceId>> instance,
            Function<T, Object> name) {
        Map<Fix, List<T>> byStep = missing.stream()
                .collect(Collectors.groupingBy(
                        it -> step.apply(it, List.of()), LinkedHashMap::new, Collectors.toList()));
        Fix all = Fix.NONE;
        for (List<T> same : byStep.values()) {
            List<InstanceId> on =
                    same.stream().map(instance).flatMap(Optional::stream).toList();
            String names = same.stream().map(name).map(String::valueOf).collect(Collectors.joining(", "));
            all = all.then(step.apply(same.getFirst(), on).after("bring back " + names + ": "));
        }
        return all;
    }

    public static Fix fixFor(Instance instance, Observation seen) {
        Fix fix = fixFor(instance, List.of(instance.id()), seen);
        return !seen.isSelf(instance.id()) && of(instance, seen).etcd.hangs() ? unlessIsolated(fix, seen) : fix;
    }

    private static Fix fixFor(Instance instance, List<InstanceId> on, Observation seen) {
        NodeFaultAdvice advice = of(instance, seen);
        Optional<HostAddress> other = IpFamilyMismatch.on(instance, seen);
        if (other.isPresent()) {
            return IpFamilyMismatch.toUse(other.get().isIpv6());
        }
        if (advice.isUnreachable()
                && instance.address().stream().anyMatch(seen.self().address()::isInOtherFamilyThan)) {
            return Fix.of(
                            "only one of this node and that instance uses IPv6. Give all instances an address in the IP family of the cluster, and set group.ip-family to it")
                    .then(advice.fixOn(on).after("if both have both families, "));
        }
        if (seen.isSelf(instance.id()) && seen.isOwnEtcdSilent()) {
            // No firewall is between this node and its own etcd.
            return seen.ownEtcdHangs() ? toEndHang(on) : FIX_FOR_OWN_SILENCE;
        }
        if (advice.isStopped() && hasYetToJoin(instance, seen)) {
            return Fix.on(on, "wait while the node joins. If this lasts, only that node knows why", STATUS)
                    .then("if etcd-aws is not installed there, see "
                            + ManualPage.RUNBOOKS.section("A node does not join"));
        }
        return advice.fixOn(on);
    }

    private static boolean hasYetToJoin(Instance instance, Observation seen) {
        return seen.clusters().withQuorum().stream()
                .map(view -> view.members().stream().filter(Member::started).toList())
                .anyMatch(started -> seen.expectedWithout(started).contains(instance));
    }

    Fix fixOn(List<InstanceId> on) {
        if (isCutOff()) {
            // From outside, a member that is still reading its log looks the same.
            return Fix.on(
                    on, "if etcd has just started there, wait a minute. Otherwise see what that node knows", STATUS);
        }
        if (answers()) {
            return doesQuorumRun()
                    ? Fix.on(
                            on,
                            "its etcd belongs to another cluster than the one that serves. That node knows why",
                            STATUS)
                    : Fix.of("nothing on that node: too few other members run");
        }
        return switch (machine) {
            case STOPPING, STOPPED -> Fix.of("start the instance", ExternalCommand.startInstances(on));
            case PENDING -> Fix.of("wait until the instance has booted");
            case UNDESCRIBED ->
                Fix.of("EC2 does not answer for the instance; see " + ManualPage.RUNBOOKS.section("A zone is down"));
            default -> fixOnRunningInstance(on);
        };
    }

    private Fix fixOnRunningInstance(List<InstanceId> on) {
        if (isStopped()) {
            // No node can see whether the etcd of another one was stopped, waits, or exits.
            return Fix.on(on, "see why etcd does not run there", STATUS)
                    .then(Fix.on(on, "if it was only stopped, start it", ExternalCommand.START_ETCD));
        }
        if (isUnreachable()) {
            return Fix.on(on, "see whether the instance or the network has failed", ExternalCommand.STATE_OF_ETCD)
                    .then(
                            "if that works, check that ports 2379 and 2380, or the ports that you have set, are open between the nodes. If you cannot log in, reboot the instance");
        }
        String ofRejection =
                "correct the cause that its answer names. If it names none, check etcd.client-scheme, etcd.peer-scheme, etcd.tls.* and etcd.peer-tls.*";
        return etcd.hangs() ? toEndHang(on) : Fix.of(etcd.runsUnreadably() ? ClientPortFailures.FIX : ofRejection);
    }

    private static Fix toEndHang(List<InstanceId> on) {
        return Fix.on(
                on,
                "etcd hangs there. If it does not recover within a minute, restart it",
                ExternalCommand.RESTART_ETCD);
    }

    private boolean answers() {
        return answers(etcd);
    }

    static boolean answers(PeerState etcd) {
        return switch (etcd) {
            case PeerState.MemberWithData _, PeerState.Forming _ -> true;
            case PeerState.NotServing _, PeerState.Silent _, PeerState.Rejected _ -> false;
        };
    }

    private boolean isInstanceUp() {
        return switch (machine) {
            case STOPPING, STOPPED, PENDING, UNDESCRIBED -> false;
            default -> true;
        };
    }

    private boolean isUnreachable() {
        return isInstanceUp() && etcd instanceof PeerState.Silent && !etcd.hangs() && !etcd.runsUnreadably();
    }

    boolean isStopped() {
        return isInstanceUp() && etcd instanceof PeerState.NotServing;
    }

    /** Returns whether etcd runs, but does not reach the quorum that runs in its cluster. */
    boolean isCutOff() {
        Optional<ClusterId> serving = seen.clusters().serving();
        return answers() && doesQuorumRun() && (serving.isEmpty() || serving.equals(ClusterFinder.clusterOf(etcd)));
    }

    public boolean doesQuorumRun() {
        return seen.clusters().serves()
                || seen.clusters().view().stream()
                        .anyMatch(
                                view -> view.margin(voter -> !ClusterFinder.isUnresponsive(view.stateOf(voter))) >= 0);
    }

    /** Returns whether neither etcd nor EC2 says anything about the machine. */
    public boolean isUndescribed() {
        return !answers() && machine == InstanceState.UNDESCRIBED;
    }

    /** Returns whether the member may serve although this machine cannot see that. A proxy on the way can make it seem to hang. */
    private boolean mayServeUnseen() {
        return isUndescribed() || (isInstanceUp() && !answers() && !isStopped());
    }
}
