package io.etcdaws.simulation.aws;

import io.etcdaws.model.ClusterTag;
import io.etcdaws.model.GroupRecord;
import io.etcdaws.model.RecordChange;
import io.etcdaws.model.ScalingGroup;
import io.etcdaws.model.aws.Instance;
import io.etcdaws.model.aws.InstanceId;
import io.etcdaws.model.aws.InstanceState;
import io.etcdaws.model.aws.LifecycleState;
import io.etcdaws.model.aws.LifecycleTransition;
import io.etcdaws.model.aws.ScalingProcess;
import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.model.etcd.HostAddress;
import io.etcdaws.model.tag.FoundersTag;
import io.etcdaws.simulation.Plan.Option;
import io.etcdaws.simulation.Simulation;
import io.etcdaws.simulation.Step;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Models an auto scaling group and its EC2 instances. The group launches and terminates instances to reach its desired
 * capacity, and waits at lifecycle hooks. The model keeps recent states so that it can give stale answers.
 */
public final class AwsModel {
    public static final long REMEMBERED = 30_000;

    /** In milliseconds: how long the group waits for an impaired instance to recover. */
    public static final long UNTIL_UNHEALTHY = 120_000;

    private static final long POLL_INTERVAL = 4_000;
    private static final long DRAINING = 30_000;
    private static final int WEIGHT = 4;

    private record Moment(long at, ScalingGroup group) {}

    private final Simulation world;
    private final Map<InstanceId, SimulatedInstance> machines = new LinkedHashMap<>();
    private final Deque<HostAddress> freed = new ArrayDeque<>();
    private final Deque<Moment> history = new ArrayDeque<>();
    private final Deque<SimulatedInstance> unhealthy = new ArrayDeque<>();

    /** A process is listed once for each fault that has suspended it. */
    private final List<ScalingProcess> suspended = new ArrayList<>();

    private final WarmPoolModel warmPool;
    private final Map<String, String> otherTags = new HashMap<>();
    private final Map<InstanceId, FoundersTag> listedBy = new HashMap<>();
    private int launched;

    /** The desired capacity, in instances. */
    public int desired;

    public Optional<ClusterTag> tag = Optional.empty();

    /** The group's tag while it announces a first cluster. {@link #tag} is empty then. */
    public Optional<ClusterTag> founders = Optional.empty();

    /** The instances that the group had when its tag announced a cluster. Empty once the tag says that it serves. */
    public List<InstanceId> announcedTo = List.of();

    /** The tags that a node has replaced with the announcement of a first cluster. */
    public final List<ClusterTag> overwritten = new ArrayList<>();

    /** EC2 terminates so many founders at the next announcement, beginning with the one that makes it. */
    public int foundersToLose;

    /** No new instance has booted before this time, in milliseconds. */
    public long bootsFrom;

    /** The faults of the next instances that are launched. */
    public final Deque<Consumer<SimulatedInstance>> nextImages = new ArrayDeque<>();

    public AwsModel(Simulation world) {
        this.world = world;
        this.warmPool = new WarmPoolModel(world);
    }

    /** Sets the desired capacity and starts maintaining it. */
    public void begin(int wanted) {
        setDesired(wanted);
        maintainCapacity();
        if (world.plan.has(Option.WARM_POOL)) {
            warmPool.receiveNew(launch());
        }
    }

    // Queries.

    public List<SimulatedInstance> machines() {
        return List.copyOf(machines.values());
    }

    public Stream<SimulatedInstance> inGroup() {
        return machines.values().stream().filter(machine -> machine.inGroup);
    }

    public ScalingGroup group() {
        return history.getLast().group();
    }

    /** The group as it was some time ago. */
    public ScalingGroup group(long millisAgo) {
        ScalingGroup found = history.getFirst().group();
        for (Moment moment : history) {
            if (moment.at() <= world.time.now() - millisAgo) {
                found = moment.group();
            }
        }
        return found;
    }

    /** Whether the condition has held throughout the last {@code millis}. False if the history is shorter. */
    public boolean heldFor(long millis, Predicate<ScalingGroup> condition) {
        long since = world.time.now() - millis;
        Iterator<Moment> latestFirst = history.descendingIterator();
        while (latestFirst.hasNext()) {
            Moment moment = latestFirst.next();
            if (!condition.test(moment.group())) {
                return false;
            }
            if (moment.at() <= since) {
                return true;
            }
        }
        return false;
    }

    public Optional<SimulatedInstance> machine(InstanceId id) {
        return Optional.ofNullable(machines.get(id));
    }

    public Optional<SimulatedInstance> machineAt(HostAddress address) {
        for (SimulatedInstance machine : machines.values()) {
            if (machine.address.equals(address) && !machine.state.terminal()) {
                return Optional.of(machine);
            }
        }
        return Optional.empty();
    }

    /** EC2 may forget terminated instances. While it lags, it may also miss existing ones. */
    public Instance describe(InstanceId id) {
        SimulatedInstance machine = machines.get(id);
        if (machine == null) {
            return Instance.notFound(id);
        }
        boolean forgotten =
                machine.forgotten || (machine.state == InstanceState.TERMINATED && world.plan.has(Option.EC2_FORGETS));
        boolean missed = world.calls.awsLag > 0 && world.random.nextInt(100) < 5;
        return forgotten || missed ? Instance.notFound(id) : instance(machine, Optional.empty());
    }

    public boolean isTagged(Predicate<ClusterTag> which) {
        return tag.filter(which).isPresent();
    }

    public boolean wasTaggedFor(long millis, Predicate<ClusterTag> which) {
        return heldFor(millis, group -> group.clusterTag().filter(which).isPresent());
    }

    public boolean wasTaggedWithin(long millis, Predicate<ClusterTag> which) {
        return !heldFor(
                Math.min(millis, world.time.now() - history.getFirst().at()),
                group -> group.clusterTag().filter(which).isEmpty());
    }

    /** Whether the group's tag says that the operator gave that cluster up. */
    public boolean isGivenUp(ClusterId cluster) {
        return tag.filter(it -> it.replaced().contains(cluster.toString())).isPresent();
    }

    // Actions of operators and AWS.

    public void setDesired(int capacity) {
        desired = capacity;
        changed();
    }

    public void sweepTags() {
        otherTags.clear();
        changed();
    }

    public void removeTag() {
        tag = Optional.empty();
        founders = Optional.empty();
        announcedTo = List.of();
    }

    public void tag(String cluster) {
        ClusterTag written = ClusterTag.parse(cluster);
        Optional<ClusterTag> before = tag.or(() -> founders);
        tag.filter(_ -> written.namesOnlyFounders()).ifPresent(overwritten::add);
        founders = Optional.of(written).filter(ClusterTag::namesOnlyFounders);
        tag = Optional.of(written).filter(it -> !it.namesOnlyFounders());
        if (!before.equals(Optional.of(written))) {
            announcedTo = written.forming()
                    ? group().expected().stream().map(Instance::id).toList()
                    : List.of();
        }
        changed();
    }

    /** Writes a part of the record other than the cluster's tag. */
    public void write(SimulatedInstance node, RecordChange change) {
        setTag(change.keyBeside(group().record().keys().own()), change.value());
        if (change.part() == GroupRecord.Part.FOUNDERS) {
            listedBy.put(node.id, FoundersTag.parse(change.value()));
        }
    }

    /** Writes a tag for a node. */
    public void tag(SimulatedInstance announcer, String cluster) {
        tag(cluster);
        ClusterTag written = ClusterTag.parse(cluster);
        FoundersTag listed =
                listedBy.getOrDefault(announcer.id, group().record().founders());
        if (!written.forming()
                || written.restore().isPresent()
                || listed.founders().isEmpty()) {
            return;
        }
        // The announcer may have seen an earlier group.
        announcedTo =
                listed.founders().stream().map(FoundersTag.Founder::instance).toList();
        if (foundersToLose > 0) {
            List<SimulatedInstance> lost = Stream.concat(Stream.of(announcer), inGroup())
                    .distinct()
                    .limit(foundersToLose)
                    .toList();
            foundersToLose = 0;
            world.note("world", "EC2 terminates the founders " + lost);
            lost.forEach(this::terminate);
        }
    }

    public void setTag(String key, String value) {
        otherTags.put(key, value);
        changed();
    }

    /** Terminates an instance through EC2, without waiting at a hook. */
    public void terminate(SimulatedInstance machine) {
        terminate(machine, 3_000);
    }

    public void terminate(SimulatedInstance machine, long shuttingDown) {
        if (machine.state.terminal()) {
            return;
        }
        machine.state = InstanceState.SHUTTING_DOWN;
        machine.endedAt = timeOfReason();
        freed.add(machine.address);
        world.ended(machine);
        changed();
        world.time.after(shuttingDown, () -> {
            machine.state = InstanceState.TERMINATED;
            changed();
        });
    }

    private Optional<Instant> timeOfReason() {
        return world.plan.has(Option.EC2_OMITS_TIMES) ? Optional.empty() : Optional.of(inSeconds());
    }

    private Instant inSeconds() {
        return world.time.instant().truncatedTo(ChronoUnit.SECONDS);
    }

    /** The hardware fails. The instance neither answers nor completes a hook any more. */
    public void impair(SimulatedInstance machine) {
        machine.impaired = true;
        world.ended(machine);
        world.time.after(UNTIL_UNHEALTHY, () -> {
            if (machine.lifecycle.equals("Pending:Wait")) {
                proceed(machine); // This skips the rest of its launch hook, which would outlast the schedule.
            } else {
                unhealthy.add(machine);
            }
        });
    }

    public void stop(SimulatedInstance machine) {
        if (machine.runs()) {
            machine.state = InstanceState.STOPPED;
            machine.endedAt = timeOfReason();
            world.ended(machine);
            changed();
        }
    }

    public void start(SimulatedInstance machine) {
        if (machine.state == InstanceState.STOPPED) {
            switchOn(machine);
            changed();
            world.started(machine);
        }
    }

    private void switchOn(SimulatedInstance machine) {
        machine.state = InstanceState.RUNNING;
        machine.startedAt = Optional.of(inSeconds());
        machine.endedAt = Optional.empty();
    }

    public void suspend(ScalingProcess... processes) {
        suspended.addAll(List.of(processes));
        changed();
    }

    public void resumeProcesses(ScalingProcess... processes) {
        List.of(processes).forEach(suspended::remove);
        changed();
    }

    private boolean isActive(ScalingProcess... processes) {
        return Stream.of(processes).noneMatch(suspended::contains);
    }

    /** Returns whether AWS accepts the call, as do the following. The group launches another instance unless the caller lowers the capacity. */
    public boolean enterStandby(SimulatedInstance machine) {
        if (!machine.inGroup || !machine.lifecycle.equals("InService")) {
            return false;
        }
        machine.rearrangedAt = world.time.now();
        move(machine, "EnteringStandby");
        drain(machine, () -> {
            if (machine.isOnStandby()) {
                move(machine, "Standby");
            }
        });
        return true;
    }

    public boolean exitStandby(SimulatedInstance machine) {
        return machine.lifecycle.equals("Standby") && takeBack(machine);
    }

    public boolean attach(SimulatedInstance machine) {
        return !machine.inGroup && takeBack(machine);
    }

    /** The desired capacity grows, and the instance passes the launch hook. */
    private boolean takeBack(SimulatedInstance machine) {
        if (!isActive(ScalingProcess.LAUNCH)) {
            return false;
        }
        world.note("world", machine + " returns to service");
        machine.rearrangedAt = world.time.now();
        machine.inGroup = true;
        desired++;
        putInService(machine);
        return true;
    }

    /** The group's lifecycle policy retains an instance whose terminate hook is abandoned. */
    public boolean retain(SimulatedInstance machine) {
        if (!machine.lifecycle.equals("InService") || !world.plan.has(Option.HOOKS)) {
            return false;
        }
        machine.terminates(world.time.now());
        move(machine, "Terminating:Retained");
        return true;
    }

    /** Terminates a retained instance. */
    public void release(SimulatedInstance machine) {
        proceed(machine);
    }

    public void markUnhealthy(SimulatedInstance machine) {
        unhealthy.add(machine);
    }

    /** AWS refuses to detach an instance that it is terminating. */
    public void detach(SimulatedInstance machine) {
        if (machine.isLeaving()) {
            world.note("world", "AWS refuses to detach " + machine);
        } else if (machine.inGroup) {
            machine.inGroup = false;
            changed();
        }
    }

    /** Takes a machine out of service, as scaling in, rebalancing and instance refresh do. */
    public void retire(SimulatedInstance machine) {
        if (!machine.inGroup || machine.isLeaving()) {
            return;
        }
        machine.terminates(world.time.now());
        move(machine, "Terminating");
        drain(
                machine,
                () -> world.hooks.pass(
                        machine, LifecycleTransition.TERMINATING, "Terminating:Wait", () -> proceed(machine)));
    }

    /** EC2 ends a spot instance in two minutes, and Capacity Rebalancing takes it out of service. */
    public void interruptAndRetire(SimulatedInstance machine) {
        machine.interrupted = true;
        retire(machine);
        world.time.after(120_000, () -> terminate(machine));
    }

    /** A load balancer drains the connections of a running instance before any hook. */
    void drain(SimulatedInstance machine, Runnable next) {
        if (world.plan.has(Option.DRAINING) && machine.runs()) {
            world.time.after(DRAINING, next);
        } else {
            next.run();
        }
    }

    /** Replaces the root volume after the terminate hook. The instance reboots, and waits at the launch hook. */
    public void replaceRootVolume(SimulatedInstance machine, Runnable reboot) {
        // AWS refuses this in a group with a warm pool.
        if (!machine.lifecycle.equals("InService")
                || !world.plan.has(Option.HOOKS)
                || world.plan.has(Option.WARM_POOL)) {
            return;
        }
        String proceeds = "ReplacingRootVolume:Proceed";
        world.hooks.pass(machine, LifecycleTransition.TERMINATING, "ReplacingRootVolume:Wait", () -> {
            move(machine, proceeds);
            world.time.after(5_000, () -> {
                if (machine.runs() && machine.lifecycle.equals(proceeds)) {
                    reboot.run();
                    putInService(machine);
                } else if (machine.lifecycle.equals(proceeds)) {
                    proceed(machine);
                }
            });
        });
    }

    void proceed(SimulatedInstance machine) {
        move(machine, "Terminating:Proceed");
        terminate(machine);
        world.time.after(4_000, () -> {
            machine.inGroup = false;
            changed();
        });
    }

    void move(SimulatedInstance machine, String lifecycle) {
        machine.lifecycle = lifecycle;
        changed();
    }

    // Automatic actions of the group.

    private void maintainCapacity() {
        if (isActive(ScalingProcess.HEALTH_CHECK, ScalingProcess.REPLACE_UNHEALTHY, ScalingProcess.TERMINATE)) {
            replaceEnded();
            replaceImpaired();
        }
        scale();
        world.time.after(POLL_INTERVAL / 2 + world.random.nextLong(POLL_INTERVAL), this::maintainCapacity);
    }

    private void replaceEnded() {
        for (SimulatedInstance machine : serving()) {
            if (machine.state.terminal()) {
                proceed(machine);
            } else if (machine.state == InstanceState.STOPPED) {
                replace(machine);
            }
        }
    }

    /** A small group replaces one impaired instance at a time, and waits until the new one is in service. */
    private void replaceImpaired() {
        unhealthy.removeIf(it -> !it.inGroup || it.isLeaving() || it.isOnStandby());
        if (!unhealthy.isEmpty()
                && serving().size() >= desired
                && inGroup().noneMatch(it -> it.lifecycle.startsWith("Pending") || (it.impaired && it.isLeaving()))) {
            replace(unhealthy.remove());
        }
    }

    /** The terminate hook also holds an instance that cannot complete it. */
    private void replace(SimulatedInstance machine) {
        world.note("world", "the group replaces " + machine);
        machine.terminates(world.time.now());
        world.hooks.hold(machine, LifecycleTransition.TERMINATING, "Terminating:Wait", () -> proceed(machine));
    }

    private void scale() {
        List<SimulatedInstance> serving = serving();
        for (int missing = desired - serving.size(); missing > 0 && isActive(ScalingProcess.LAUNCH); missing--) {
            if (!warmPool.resumeOne()) {
                launch();
            }
        }
        List<SimulatedInstance> left = new ArrayList<>(serving);
        left.removeIf(it -> it.protectedFromScaleIn || !isActive(ScalingProcess.TERMINATE));
        for (int extra = serving.size() - desired; extra > 0 && !left.isEmpty(); extra--) {
            SimulatedInstance surplus = left.remove(world.random.nextInt(left.size()));
            if (world.plan.has(Option.WARM_POOL) && surplus.runs() && surplus.lifecycle.equals("InService")) {
                warmPool.receiveReturning(surplus);
            } else {
                retire(surplus);
            }
        }
    }

    /** The instances that count toward the desired capacity. */
    private List<SimulatedInstance> serving() {
        return inGroup()
                .filter(machine -> !machine.isLeaving() && !machine.isOnStandby())
                .toList();
    }

    public SimulatedInstance launch() {
        launched++;
        HostAddress address =
                world.plan.has(Option.ADDRESSES_REUSED) && !freed.isEmpty() ? freed.remove() : newAddress();
        SimulatedInstance machine =
                new SimulatedInstance(launched, address, "eu-central-1" + "abc".charAt(launched % 3));
        // No two machines agree on the time.
        long ahead = world.random.nextLong(7_200_000) - 3_600_000;
        // A recorder dates the changes by its clock, so there a wrong one is a fault of its own.
        machine.wallAhead = world.plan.has(Option.RECORDING) ? 0 : ahead;
        machine.inGroup = true;
        machine.recovers =
                world.plan.has(Option.RECOVERY) && !(world.plan.has(Option.RECOVERY_ON_SOME) && launched % 2 == 0);
        if (world.plan.has(Step.Kind.PAUSE_GROUP)) {
            machine.wallAhead = 0; // A pause ends by that clock, too.
        }
        machines.put(machine.id, machine);
        changed();
        world.time.after(
                Math.max(0, bootsFrom - world.time.now()) + 500 + world.random.nextLong(3_000), () -> boot(machine));
        Optional.ofNullable(nextImages.poll()).ifPresent(image -> image.accept(machine));
        return machine;
    }

    /** Starts a stopped instance as if it were launched. */
    void resume(SimulatedInstance machine) {
        machine.state = InstanceState.PENDING;
        move(machine, "Pending");
        world.time.after(500 + world.random.nextLong(3_000), () -> boot(machine));
    }

    private HostAddress newAddress() {
        return HostAddress.parse("10.0." + launched / 200 + "." + (launched % 200 + 1));
    }

    private void boot(SimulatedInstance machine) {
        if (machine.state != InstanceState.PENDING) {
            return;
        }
        switchOn(machine);
        if (machine.isWarm()) {
            warmPool.enter(machine, LifecycleTransition.LAUNCHING);
        } else {
            putInService(machine);
        }
        world.started(machine);
    }

    private void putInService(SimulatedInstance machine) {
        world.hooks.pass(machine, LifecycleTransition.LAUNCHING, "Pending:Wait", () -> move(machine, "InService"));
    }

    /** Gives a machine another address. */
    public void readdress(SimulatedInstance machine) {
        launched++;
        machine.oldAddresses.add(machine.address);
        machine.address = newAddress();
        changed();
    }

    private void changed() {
        world.changed();
        List<Instance> instances = inGroup()
                .map(machine -> instance(machine, Optional.of(new LifecycleState(machine.lifecycle))))
                .toList();
        int weight = weight();
        Map<InstanceId, Integer> weights = new HashMap<>();
        instances.stream().filter(_ -> weight > 1).forEach(it -> weights.put(it.id(), weight));
        history.add(new Moment(
                world.time.now(),
                new ScalingGroup(
                        "etcd",
                        desired * weight,
                        instances,
                        GroupRecord.in(otherTags).with(tag.or(() -> founders)),
                        weights,
                        Set.copyOf(suspended),
                        false)));
        while (history.size() > 1 && history.getFirst().at() < world.time.now() - 2 * REMEMBERED) {
            history.removeFirst();
        }
    }

    /** An instance as EC2 and Auto Scaling describe it. */
    public static Instance instance(SimulatedInstance machine, Optional<LifecycleState> lifecycle) {
        Optional<HostAddress> address = machine.state.terminal() ? Optional.empty() : Optional.of(machine.address);
        return new Instance(
                machine.id,
                lifecycle,
                machine.state,
                address,
                Set.of(),
                machine.zone,
                machine.startedAt,
                machine.endedAt);
    }

    /** How many units of the desired capacity one instance fills. */
    public int weight() {
        return world.plan.has(Option.WEIGHTS) ? WEIGHT : 1;
    }
}
