package io.etcdaws.simulation;

import static io.etcdaws.Samples.M0;

import io.etcdaws.Samples;
import io.etcdaws.membership.rules.Decider;
import io.etcdaws.membership.rules.Decisions;
import io.etcdaws.membership.rules.decision.Decision;
import io.etcdaws.membership.rules.decision.Decision.ChangeMembership;
import io.etcdaws.membership.rules.decision.Decision.WritePeersFile;
import io.etcdaws.membership.rules.decision.Decision.WriteTag;
import io.etcdaws.membership.rules.decision.Rule;
import io.etcdaws.model.ClusterTag;
import io.etcdaws.model.ClusterView;
import io.etcdaws.model.DataDirectory;
import io.etcdaws.model.DecisionPolicy;
import io.etcdaws.model.GroupStability;
import io.etcdaws.model.MembershipChange.Remove;
import io.etcdaws.model.Observation;
import io.etcdaws.model.ObservedFiles;
import io.etcdaws.model.PeerState;
import io.etcdaws.model.PeersFileState;
import io.etcdaws.model.ReconcilerProcessFacts;
import io.etcdaws.model.ScalingGroup;
import io.etcdaws.model.aws.Instance;
import io.etcdaws.model.aws.InstanceId;
import io.etcdaws.model.aws.InstanceSighting;
import io.etcdaws.model.aws.InstanceState;
import io.etcdaws.model.aws.LifecycleState;
import io.etcdaws.model.aws.LocalNode;
import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.model.etcd.HostAddress;
import io.etcdaws.model.etcd.InitialCluster;
import io.etcdaws.model.etcd.Member;
import io.etcdaws.model.etcd.MemberId;
import io.etcdaws.model.etcd.NextEtcdStart;
import io.etcdaws.model.etcd.PeerUrl;
import io.etcdaws.model.time.MonotonicTime;
import io.etcdaws.platform.config.Defaults;
import io.etcdaws.simulation.CoarseWorld.Act;
import io.etcdaws.simulation.CoarseWorld.Change;
import io.etcdaws.simulation.CoarseWorld.CoarseNode;
import io.etcdaws.simulation.CoarseWorld.Disk;
import io.etcdaws.simulation.CoarseWorld.Life;
import io.etcdaws.simulation.CoarseWorld.Tag;
import io.etcdaws.simulation.CoarseWorld.Write;
import io.etcdaws.simulation.checker.Violation;
import io.etcdaws.simulation.etcd.ClusterState;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Explores every state that a group of three can reach, with every order of steps and with faults at every step.
 *
 * <p>In one step, a node observes and decides with the real {@link Decider}, carries out a possibly outdated decision,
 * or starts its etcd. While faults remain, a step may also crash a program, kill an etcd, wipe a disk, or replace an
 * instance.
 *
 * <p>The model is simplified: no messages are lost, observations and membership changes are atomic, elections are
 * instant, and all waiting periods have passed. A change is dropped if the member list has changed since the decision,
 * or if a healthy voter has become unhealthy. The rest of its execution is not modelled.
 *
 * <p>The model assumes that the stable margin is long enough: an etcd that is about to start does so before another
 * node forms a cluster without it. Otherwise two faults could produce two clusters: two nodes form one, and before
 * either writes the tag, one's etcd goes down and the other's instance terminates.
 */
final class Exploration {
    private static final MonotonicTime NOW = M0;
    private static final MonotonicTime LONG_AGO = NOW.minus(Duration.ofMinutes(30));
    private static final DecisionPolicy POLICY = Samples.policy(DecisionPolicy.Role.MEMBER, true);

    private static final ReconcilerProcessFacts SETTLED =
            Defaults.of(Samples.FIRST_ROUND).with("actions.settled", true).build();
    private static final int INSTANCES = 3;

    /** The step that led to a state, for failure messages. */
    private record Origin(CoarseWorld from, String step) {}

    private final Map<CoarseWorld, Optional<Origin>> known = new HashMap<>();

    /** Cached, because many states look the same to a node. */
    private final Map<Observation, Decision> decisions = new HashMap<>();

    private final Deque<CoarseWorld> open = new ArrayDeque<>();
    private long steps;
    private int atRest;
    private int needsOperator;

    private Exploration() {}

    /** Explores the forming of a cluster. */
    static Exploration ofForming(int faults) {
        return new Exploration().explore(CoarseWorld.launched(INSTANCES, faults));
    }

    /** Explores the replacement of a terminated instance's member, starting from a converged cluster. */
    static Exploration ofReplacing(int faults) {
        Exploration exploration = new Exploration();
        CoarseWorld formed = exploration.settled(CoarseWorld.launched(INSTANCES, faults));
        return exploration.explore(ended(formed, formed.node(INSTANCES)));
    }

    /** Runs one fault-free order of steps until nothing changes. */
    private CoarseWorld settled(CoarseWorld from) {
        CoarseWorld world = from;
        for (CoarseNode node : from.group()) {
            world = advanced(world, world.node(node.number()));
        }
        return world.equals(from) ? world : settled(world);
    }

    private CoarseWorld advanced(CoarseWorld world, CoarseNode node) {
        return acted(world, node)
                .or(() -> world.started(node))
                .or(() -> decided(world, node))
                .orElse(world);
    }

    private Exploration explore(CoarseWorld first) {
        reach(first, Optional.empty());
        while (!open.isEmpty()) {
            expand(open.remove());
        }
        return this;
    }

    private void reach(CoarseWorld world, Optional<Origin> origin) {
        steps++;
        if (known.putIfAbsent(world, origin) == null) {
            check(world);
            open.add(world);
        }
    }

    private void expand(CoarseWorld world) {
        boolean moves = false;
        for (CoarseNode node : world.group()) {
            Optional<CoarseWorld> decided = node.act().isEmpty() ? decided(world, node) : Optional.empty();
            Optional<CoarseWorld> acted = acted(world, node);
            Optional<CoarseWorld> started = world.started(node);
            decided.ifPresent(next -> step(world, node, "decides", next));
            acted.ifPresent(next -> {
                checkAct(world, node, next);
                step(world, node, "acts", next);
            });
            started.ifPresent(next -> step(world, node, "starts etcd", next));
            moves |= decided.isPresent() || acted.isPresent() || started.isPresent();
            if (world.faults() > 0) {
                faults(world, node);
            }
        }
        if (!moves) {
            checkRest(world);
        }
    }

    private void step(CoarseWorld world, CoarseNode node, String what, CoarseWorld next) {
        reach(next, Optional.of(new Origin(world, node.name() + " " + what)));
    }

    private void faults(CoarseWorld world, CoarseNode node) {
        CoarseWorld fewer = world.withFaults(world.faults() - 1);
        if (node.act().isPresent() || node.settled()) {
            step(world, node, "crashes", fewer.with(node.idle(false)));
        }
        if (node.running()) {
            step(world, node, "has its etcd killed", fewer.with(node.stopped()).atRest());
        }
        if (node.disk().isPresent()) {
            CoarseWorld wiped = fewer.with(node.as(Life.IN_GROUP));
            step(world, node, "loses its disk", wiped.atRest());
        }
        step(world, node, "ends", ended(fewer, node));
    }

    private static CoarseWorld ended(CoarseWorld world, CoarseNode node) {
        CoarseNode spare = world.nodes().stream()
                .filter(other -> other.life() == Life.SPARE)
                .findFirst()
                .orElseThrow();
        return world.with(node.as(Life.ENDED)).with(spare.as(Life.IN_GROUP)).atRest();
    }

    // A node's program.

    /** The world after a node has observed and decided; empty if nothing changed. */
    private Optional<CoarseWorld> decided(CoarseWorld world, CoarseNode node) {
        Decision decision = decisions.computeIfAbsent(observation(world, node), seen -> Decider.decide(seen, POLICY));
        if (decision.reason().rule() == Rule.FORM_NEW_CLUSTER
                && decision instanceof WritePeersFile write
                && isTooEarly(world, write.content())) {
            return Optional.empty();
        }
        Optional<InitialCluster> content = Decisions.content(decision);
        if (content.isPresent() && content.equals(node.file())) {
            return node.settled() ? Optional.empty() : Optional.of(world.with(node.idle(true)));
        }
        if (decision instanceof Decision.KeepPeersFile && !node.settled()) {
            return Optional.of(world.with(node.idle(true)));
        }
        return content.<Act>map(Write::new)
                .or(() -> change(world, decision))
                .map(act -> world.with(node.having(Optional.of(act))));
    }

    /**
     * Whether an etcd is about to start with data or with another list. It would start within the stable margin, so
     * before a node may write this list.
     */
    private static boolean isTooEarly(CoarseWorld world, InitialCluster list) {
        return world.group().stream()
                .filter(node -> world.started(node).isPresent())
                .anyMatch(node -> node.disk().isPresent()
                        || !node.file().orElseThrow().entries().equals(list.entries()));
    }

    private static Optional<Act> change(CoarseWorld world, Decision decision) {
        if (decision instanceof ChangeMembership change) {
            ClusterView basis = change.basis();
            Set<MemberId> healthy = basis.members().stream()
                    .filter(basis::healthy)
                    .map(Member::id)
                    .collect(Collectors.toSet());
            return Optional.of(new Change(basis.id(), change.change(), basis.members(), healthy));
        }
        return decision instanceof WriteTag tag && world.tag().isEmpty()
                ? Optional.of(new Tag(ClusterId.parseHex(tag.tag().cluster())))
                : Optional.empty();
    }

    /** The world after a node has carried out its decision, or dropped it as outdated. */
    private static Optional<CoarseWorld> acted(CoarseWorld world, CoarseNode node) {
        return node.act().map(act -> act.apply(world.with(node.having(Optional.empty())), node));
    }

    private static Observation observation(CoarseWorld world, CoarseNode node) {
        List<Instance> instances = world.group().stream()
                .map(each -> new Instance(
                        new InstanceId(each.name()),
                        Optional.of(new LifecycleState("InService")),
                        InstanceState.RUNNING,
                        Optional.of(each.address()),
                        Set.of(),
                        "zone-" + each.number()))
                .toList();
        ScalingGroup group =
                new ScalingGroup("etcd", INSTANCES, instances, world.tag().map(ClusterTag::of));
        Map<HostAddress, PeerState> peers = new HashMap<>();
        Map<MemberId, InstanceSighting> sightings = new HashMap<>();
        for (CoarseNode each : world.nodes()) {
            if (each.life() != Life.SPARE) {
                peers.put(each.address(), state(world, each));
            }
        }
        world.clusters().values().stream()
                .flatMap(cluster -> cluster.members().stream())
                .forEach(member -> sightings.put(member.id(), sighting(world, member)));
        return Samples.observation(
                NOW,
                new LocalNode(new InstanceId(node.name()), node.address(), "region", "zone-" + node.number()),
                group,
                peers,
                new ObservedFiles(
                        node.disk()
                                .map(disk -> DataDirectory.of(disk.self(), disk.cluster()))
                                .orElse(DataDirectory.EMPTY),
                        node.file().isPresent() ? PeersFileState.CURRENT : PeersFileState.MISSING,
                        NextEtcdStart.UNKNOWN),
                Samples.firstHistory(new GroupStability(LONG_AGO, NOW, 9), sightings),
                node.settled() && !failsToStart(world, node) ? SETTLED : Samples.FIRST_ROUND);
    }

    /** Its unit then tries again, and each start begins with a new decision. */
    private static boolean failsToStart(CoarseWorld world, CoarseNode node) {
        return !node.running() && world.started(node).isEmpty();
    }

    private static InstanceSighting sighting(CoarseWorld world, Member member) {
        PeerUrl url = member.peerUrls().getFirst();
        CoarseNode behind = world.nodes().stream()
                .filter(node -> node.url().equals(url))
                .findFirst()
                .orElseThrow();
        boolean inGroup = behind.life() == Life.IN_GROUP;
        // An unnamed member's instance is looked up by address, and a terminated instance has no address.
        boolean found = inGroup || !member.name().isEmpty();
        return new InstanceSighting(
                found ? Optional.of(new InstanceId(behind.name())) : Optional.empty(),
                inGroup ? InstanceState.RUNNING : found ? InstanceState.TERMINATED : InstanceState.NOT_FOUND,
                inGroup,
                LONG_AGO,
                NOW,
                9);
    }

    private static PeerState state(CoarseWorld world, CoarseNode node) {
        if (node.life() == Life.ENDED) {
            return new PeerState.Silent("no answer");
        }
        if (!node.running()) {
            return new PeerState.NotServing();
        }
        Disk disk = node.disk().orElseThrow();
        ClusterState cluster = world.cluster(disk.cluster());
        if (!world.hasQuorum(disk.cluster())) {
            return disk.log()
                    ? new PeerState.HoldsData(disk.cluster(), cluster.members(), "3.5.0")
                    : new PeerState.Forming(disk.cluster(), cluster.members());
        }
        boolean learner = cluster.find(disk.self()).filter(Member::learner).isPresent();
        Optional<MemberId> leader = world.leader(disk.cluster());
        return Samples.serving(disk.cluster(), disk.self(), cluster.members(), leader, true, learner);
    }

    // Invariants.

    private void check(CoarseWorld world) {
        long withData = world.formed().stream()
                .filter(id -> world.tag().equals(Optional.of(id)) || anyDisk(world, id, Disk::log))
                .count();
        if (withData > 1) {
            fail(world, "two clusters have formed");
        }
    }

    /** Checks the result of a membership change. */
    private void checkAct(CoarseWorld world, CoarseNode node, CoarseWorld next) {
        if (!(node.act().orElseThrow() instanceof Change change)
                || next.clusters().equals(world.clusters())) {
            return;
        }
        boolean grownFromOne = world.cluster(change.cluster()).voters().size() == 1;
        if (!next.hasQuorum(change.cluster()) && !grownFromOne) {
            fail(next, node.name() + " has cost the cluster its quorum: " + change.change());
        }
        boolean living = change.change() instanceof Remove remove
                && remove.member().voter()
                && !remove.member().isAt(node.address())
                && world.runningMembers(change.cluster())
                        .contains(remove.member().id());
        if (living) {
            fail(next, node.name() + " has removed a member that serves: " + change.change());
        }
    }

    /** Checks a final state: the group must have converged, unless it needs an operator. */
    private void checkRest(CoarseWorld world) {
        atRest++;
        if (world.clusters().keySet().stream().anyMatch(id -> hasConverged(world, id))) {
            return;
        }
        if (!dataAreLost(world) && !listIsVoid(world)) {
            fail(world, "nothing moves, and not all is as the group wants it");
        }
        needsOperator++;
    }

    private static boolean hasConverged(CoarseWorld world, ClusterId id) {
        ClusterState cluster = world.cluster(id);
        Set<MemberId> up = world.runningMembers(id);
        return world.running(id).containsAll(world.group())
                && cluster.members().size() == world.group().size()
                && cluster.members().stream().allMatch(member -> member.voter() && up.contains(member.id()));
    }

    /** Whether fewer than a quorum of a cluster's voters still have their disks. */
    private static boolean dataAreLost(CoarseWorld world) {
        return world.formed().stream()
                .anyMatch(id -> !world.cluster(id).hasQuorumOf(voter -> isIntact(world, id, voter)));
    }

    private static boolean isIntact(CoarseWorld world, ClusterId id, Member voter) {
        return anyDisk(world, id, disk -> disk.self().equals(voter.id()) && (disk.log() || !voter.started()));
    }

    private static boolean anyDisk(CoarseWorld world, ClusterId id, Predicate<Disk> which) {
        return world.group().stream()
                .anyMatch(node -> node.hasDisk(which.and(disk -> disk.cluster().equals(id))));
    }

    /**
     * Whether a node has started with an initial cluster that can no longer form, because a listed instance has
     * terminated or started with another list. Only an operator may discard that node's data.
     */
    private static boolean listIsVoid(CoarseWorld world) {
        return world.clusters().keySet().stream()
                .filter(id -> !world.formed().contains(id) && !world.running(id).isEmpty())
                .anyMatch(id -> !world.cluster(id).members().stream().allMatch(member -> mayStart(world, id, member)));
    }

    private static boolean mayStart(CoarseWorld world, ClusterId id, Member member) {
        return world.group().stream()
                .anyMatch(node -> member.isAt(node.address())
                        && !node.hasDisk(disk -> !disk.cluster().equals(id)));
    }

    private void fail(CoarseWorld world, String what) {
        throw new Violation("Exploration", what + " after: " + stepsTo(world) + "\n" + world);
    }

    private String stepsTo(CoarseWorld world) {
        Optional<Origin> origin = known.getOrDefault(world, Optional.empty());
        return origin.map(last -> stepsTo(last.from()) + ", " + last.step()).orElse("the start");
    }

    int states() {
        return known.size();
    }

    @Override
    public String toString() {
        return states() + " states by " + steps + " steps; nothing moves in " + atRest + " of them, of which "
                + needsOperator + " need the operator";
    }
}
