package io.etcdaws.simulation.cause;

import io.etcdaws.model.aws.InstanceId;
import io.etcdaws.model.aws.ScalingProcess;
import io.etcdaws.model.etcd.Member;
import io.etcdaws.simulation.Plan;
import io.etcdaws.simulation.Simulation;
import io.etcdaws.simulation.aws.SimulatedInstance;
import io.etcdaws.simulation.etcd.SimulatedEtcd;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Finds what keeps the group of a leader from converging. It reads only the models, and nothing that the program has seen or decided. */
record Blockers(Simulation world, SimulatedEtcd leader) {
    /** The words for each instance, member or setting that blocks now. What only waits for one of them is left out. */
    Set<String> names() {
        Stream<String> first = Stream.<Supplier<Stream<String>>>of(this::faults, this::withoutVote, this::ofGroup)
                .map(it -> it.get().toList())
                .filter(it -> !it.isEmpty())
                .findFirst()
                .stream()
                .flatMap(List::stream);
        return Stream.concat(first, cutOff()).collect(Collectors.toCollection(TreeSet::new));
    }

    private Stream<String> faults() {
        return Stream.concat(visibleFaults(), differing());
    }

    /** No node joins while a member is down or listed at an old address, or while the group has a second cluster. Nor does a node that still has the wrong data of its removed member. */
    private Stream<String> visibleFaults() {
        Stream<String> strangers = world.aws
                .inGroup()
                .filter(it -> it.runs()
                        && it.hasData(data -> !data.cluster.equals(leader.disk.cluster)
                                || (data.wrongValues != 0 && !leader.disk.lists(data.self))))
                .map(it -> it.id.value());
        Stream<String> moved = members()
                .filter(member -> machineOf(member).stream()
                        .anyMatch(it -> it.runs() && it.oldAddresses.stream().anyMatch(member::isAt)))
                .flatMap(this::namesOf);
        return Stream.of(members().filter(it -> !serves(it)).flatMap(this::ofDownMember), moved, strangers)
                .flatMap(it -> it);
    }

    /** The members that a quorum outvotes. Without such a quorum, nobody can tell which member is wrong. */
    private Stream<String> differing() {
        boolean differ = members().flatMap(this::valuesOf).distinct().count() > 1;
        return members()
                .filter(member -> differ && valuesOf(member).anyMatch(values -> !hasQuorum(values)))
                .flatMap(this::namesOf);
    }

    private boolean hasQuorum(int values) {
        return leader.state().hasQuorumOf(voter -> valuesOf(voter).anyMatch(it -> it == values));
    }

    private Stream<Integer> valuesOf(Member member) {
        return world.etcd.processesOf(member.id()).map(it -> it.disk.wrongValues);
    }

    /** A member whose instance is gone would be removed, so what prevents that is to blame. A member under an operator's DNS name is never removed. */
    private Stream<String> ofDownMember(Member member) {
        boolean gone = machineOf(member).filter(it -> it.state.terminal()).isPresent();
        boolean foreign = world.plan.has(Plan.Option.DNS_NAMES) && InstanceId.isCustomName(member.name());
        return gone && !foreign && world.time.now() < world.handWork.pausedUntil
                ? Stream.of("paused")
                : namesOf(member);
    }

    /** Learners, and the instances that could join now: nodes join one at a time. */
    private Stream<String> withoutVote() {
        boolean oneJoins = members()
                .anyMatch(it -> it.learner()
                        && machineOf(it).filter(machine -> machine.inGroup).isPresent());
        Stream<String> outside = inService()
                .filter(it -> !oneJoins
                        && members().noneMatch(member -> machineOf(member).equals(Optional.of(it))))
                .map(it -> it.id.value());
        return Stream.concat(members().filter(Member::learner).flatMap(this::namesOf), outside);
    }

    private Stream<String> ofGroup() {
        Stream<String> held = world.aws
                .inGroup()
                .filter(it -> it.lifecycle.equals("ReplacingRootVolume:Wait"))
                .map(it -> it.id.value());
        if (inService().count() == world.aws.desired) {
            return held;
        }
        Set<ScalingProcess> suspended = world.aws.group().suspended();
        return suspended.isEmpty()
                ? Stream.of(" of " + world.aws.desired + " instance")
                : suspended.stream().map(String::valueOf);
    }

    private Stream<SimulatedInstance> inService() {
        return world.aws.inGroup().filter(it -> !it.state.terminal() && !it.isLeaving() && !it.isOnStandby());
    }

    /** Both ends of a cut connection, unless only one of them is cut off from all machines. */
    private Stream<String> cutOff() {
        List<SimulatedInstance> machines =
                world.aws.inGroup().filter(SimulatedInstance::runs).toList();
        return machines.stream()
                .filter(one -> machines.stream()
                        .anyMatch(other -> !world.network.connected(one.address, other.address)
                                && (isIsolated(one, machines) || !isIsolated(other, machines))))
                .flatMap(it -> Stream.concat(Stream.of(it.id.value()), it.givenName.stream()));
    }

    private boolean isIsolated(SimulatedInstance one, List<SimulatedInstance> machines) {
        return machines.stream().noneMatch(it -> it != one && world.network.connected(one.address, it.address));
    }

    private Stream<Member> members() {
        return leader.disk.members().stream();
    }

    private boolean serves(Member member) {
        return world.etcd.processesOf(member.id()).anyMatch(world.etcd::healthy);
    }

    private Stream<String> namesOf(Member member) {
        return Stream.concat(
                Stream.of(
                        member.name().isEmpty()
                                ? "at " + member.peerUrls().getFirst().host()
                                : member.name()),
                machineOf(member).stream().map(it -> it.id.value()));
    }

    private Optional<SimulatedInstance> machineOf(Member member) {
        return world.machines().stream()
                .filter(it -> it.id.value().equals(member.name()) || it.givenName.equals(Optional.of(member.name())))
                .findFirst()
                .or(() -> world.machineAt(
                        world.resolve(member.peerUrls().getFirst().host())));
    }
}
