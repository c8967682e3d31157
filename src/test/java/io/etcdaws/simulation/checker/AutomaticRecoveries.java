package io.etcdaws.simulation.checker;

import io.etcdaws.model.ClusterTag;
import io.etcdaws.model.aws.InstanceState;
import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.model.etcd.Member;
import io.etcdaws.model.etcd.MemberId;
import io.etcdaws.model.tag.AutomaticRecoveryRecord;
import io.etcdaws.simulation.Clients.Write;
import io.etcdaws.simulation.Plan;
import io.etcdaws.simulation.Simulation;
import io.etcdaws.simulation.aws.SimulatedInstance;
import io.etcdaws.simulation.etcd.ClusterState;
import io.etcdaws.simulation.etcd.DataDisk;
import io.etcdaws.simulation.etcd.Entry;
import io.etcdaws.simulation.etcd.Keys;
import io.etcdaws.simulation.etcd.SimulatedEtcd;
import io.etcdaws.simulation.program.JobPorts;
import io.etcdaws.simulation.program.Program;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * An automatic recovery replaces only a cluster that cannot return, leaves the operator's decisions alone, and loses no more than it says.
 * The reference is the model and the clients' record. Of the program, it reads only the record in the tag.
 */
public final class AutomaticRecoveries extends Invariant {
    private static final Duration BETWEEN_RECOVERIES = Duration.ofHours(1);

    /** The record has whole seconds. */
    private static final Duration ROUNDING = Duration.ofSeconds(1);

    private record Begun(
            AutomaticRecoveryRecord record,
            SimulatedInstance on,
            long at,
            Instant lastAcknowledged,
            boolean knewThatItDiffers) {}

    private final Simulation world;

    /** The newest committed entry of each cluster that has not been replaced. */
    private final Map<ClusterId, Entry> newest = new LinkedHashMap<>();

    private final Map<MemberId, SimulatedInstance> homes = new HashMap<>();
    private final Map<String, Begun> begun = new HashMap<>();
    private final Set<ClusterId> placed = new HashSet<>();
    private Instant lastAcknowledged = Instant.MIN;

    /** When a cluster could last have returned. */
    private long returnableAt;

    /** How far a clock that dates the signs has ever been ahead, and behind, in milliseconds. */
    private long mostAhead;

    private long mostBehind;

    public AutomaticRecoveries(Simulation world) {
        this.world = world;
    }

    @Override
    public void committed(SimulatedEtcd leader, Entry entry) {
        if (!world.strays.contains(leader.disk.cluster) && !isReplaced(leader.disk.cluster)) {
            newest.put(leader.disk.cluster, entry);
        }
    }

    @Override
    public void acknowledged(Entry entry) {
        lastAcknowledged = world.time.instant();
    }

    /** Is called once a second. */
    public void look() {
        world.machines().stream()
                .filter(it -> it.data != null && it.data.original == null)
                .forEach(it -> homes.put(Objects.requireNonNull(it.data).self, it));
        newest.keySet().removeIf(this::isReplaced);
        if (returnable().isPresent()) {
            returnableAt = world.time.now();
        }
        mostAhead = Math.max(mostAhead, world.store.clockAhead);
        mostBehind = Math.max(mostBehind, -world.store.clockAhead);
    }

    private boolean isReplaced(ClusterId cluster) {
        return world.aws.isGivenUp(cluster)
                && world.aws.isTagged(tag -> tag.restore().isEmpty());
    }

    /** A cluster with a quorum of voters whose instances are not terminated, in whatever state they are. */
    private Optional<ClusterState> returnable() {
        return newest.values().stream()
                .map(Entry::state)
                .filter(state -> state.hasQuorumOf(voter -> homeOf(voter)
                        .filter(it -> it.state != InstanceState.TERMINATED)
                        .isPresent()))
                .findFirst();
    }

    private Optional<SimulatedInstance> homeOf(Member member) {
        return Optional.ofNullable(homes.get(member.id()))
                .or(() -> member.peerUrls().stream()
                        .flatMap(url -> world.machineAt(world.resolve(url.host())).stream())
                        .findFirst());
    }

    private boolean isAutomatic(String cluster) {
        return begun.containsKey(cluster);
    }

    /** A program sends the tag with which its recovery begins. Its last observation began at {@code observedAt}. */
    public void begins(Program program, ClusterTag tag, long observedAt) {
        if (isAutomatic(tag.cluster())) {
            return;
        }
        world.note(
                program.machine.id.value(),
                "begins an automatic recovery "
                        + tag.recovery().map(AutomaticRecoveryRecord::describe).orElse(""));
        world.coverage.acted("began an automatic recovery");
        if (!program.machine.recovers || tag.recovery().isEmpty()) {
            fail("RecoveryIsChosenAndRecorded", program + " begins " + tag);
            return;
        }
        returnable()
                .filter(_ -> !isStale(program, observedAt))
                .ifPresent(it -> fail(
                        "OnlyATerminatedClusterIsRecovered",
                        program + " replaces cluster " + it.cluster() + ", which could return: " + it.voters()));
        checkOperatorsTurn(program, observedAt);
        checkLastRecovery(program);
        begun.put(
                tag.cluster(),
                new Begun(
                        tag.recovery().get(),
                        program.machine,
                        world.time.now(),
                        lastAcknowledged,
                        program.jobPorts.knowsThatItDiffers()));
    }

    /** The tag is then written for a group that has changed. What the restore replaces is judged when it puts its data in place. */
    private boolean isStale(Program program, long observedAt) {
        return world.excusedBy.pause(program, observedAt);
    }

    private void checkOperatorsTurn(Program program, long observedAt) {
        long now = world.time.now();
        long known = now - observedAt;
        Predicate<ClusterTag> byOperator = tag -> tag.restore().isPresent() && !isAutomatic(tag.cluster());
        if (now < world.handWork.pausedUntil
                && !world.excuses(
                        Excuse.PAUSE_ENDS_EARLY, now + program.machine.wallAhead >= world.handWork.pausedUntil)) {
            disregards(program, "a pause", world.handWork.pausedAt >= observedAt, observedAt);
        }
        if (world.aws.desired == 0) {
            disregards(program, "a shutdown", !world.aws.heldFor(known, it -> it.desiredCapacity() == 0), observedAt);
        }
        if (world.aws.isTagged(byOperator)) {
            disregards(program, "an operator's restore", !world.aws.wasTaggedFor(known, byOperator), observedAt);
        }
        if (now - returnableAt < JobPorts.RECOVER_AFTER.toMillis()
                && returnable().isEmpty()
                && !isStale(program, observedAt)) {
            fail("OperatorGoesFirst", program + " begins " + (now - returnableAt) / 1000 + " s after the loss");
        }
    }

    private void disregards(Program program, String what, boolean isNew, long observedAt) {
        if (!world.excuses(Excuse.RECENT_CHANGE, isNew)
                && !world.excusedBy.wrongAwsAnswer()
                && !isStale(program, observedAt)) {
            fail("OperatorGoesFirst", program + " begins a recovery during " + what);
        }
    }

    private void checkLastRecovery(Program program) {
        world.aws
                .tag
                .filter(tag -> tag.restore().isEmpty())
                .map(tag -> begun.get(tag.cluster()))
                .map(last -> world.time.now() - last.at)
                .filter(since ->
                        since < BETWEEN_RECOVERIES.toMillis() && returnable().isEmpty())
                .ifPresent(since -> {
                    Duration error = clockError(program.machine);
                    if (!world.excuses(
                            Excuse.WRONG_CLOCK_OF_SIGNS, error.plusMillis(since).compareTo(BETWEEN_RECOVERIES) >= 0)) {
                        fail(
                                "OneRecoveryAnHour",
                                program + " begins a recovery " + since / 1000 + " s after the last one");
                    }
                });
    }

    /** A program puts the data of a restore in place, without an operator. */
    public void finishes(Program program, ClusterId cluster) {
        world.coverage.acted("finished an automatic recovery");
        if (!isAutomatic(cluster.toString())) {
            fail("OperatorGoesFirst", program + " finishes an operator's restore");
        }
    }

    /** Any restore puts its data in place. An operator may finish what a recovery has begun. */
    public void placed(DataDisk data, SimulatedInstance here) {
        Optional<Begun> recovery = Optional.ofNullable(begun.get(data.cluster.toString()));
        for (SimulatedInstance other : world.aws.machines()) {
            if (!other.state.terminal()
                    && other.hasData(it ->
                            placed.contains(it.cluster) && (recovery.isPresent() || isAutomatic(it.cluster.toString())))
                    && !other.holdsCopy()
                    && !world.excusedBy.beingOutside(other)) {
                fail("OneRestoreFinishes", here + " finishes a restore, and " + other + " has the data of another");
            }
        }
        placed.add(data.cluster);
        recovery.ifPresent(it -> checkData(it, data));
    }

    private void checkData(Begun recovery, DataDisk data) {
        Keys keys = Objects.requireNonNull(data.committed).state().keys();
        Duration error = clockError(recovery.on);
        AutomaticRecoveryRecord stated = recovery.record;
        for (Write lost : world.losses.missingIn(keys.values())) {
            Instant at = lost.receipt().orElseThrow().at();
            String lacks = "the recovery " + stated.describe() + ". It lacks " + lost;
            detachedVoterWith(lost)
                    .ifPresent(it -> fail("RecoveryLeavesNoMemberBehind", lacks + ", which " + it + " has"));
            requireOrder(stated.completeUntil(), at, error, "OnlyTheStatedSecondsAreLost", lacks);
            requireOrder(lost.sentAt(), stated.lostAt().plus(ROUNDING), error, "OnlyTheStatedSecondsAreLost", lacks);
            requireOrder(
                    recovery.lastAcknowledged.minus(world.plan.maxLoss()).minus(ROUNDING),
                    at,
                    error,
                    "RecoveredDataIsRecent",
                    lacks + ", and the cluster served until " + recovery.lastAcknowledged);
        }
        if (data.wrongValues != 0 && !world.excuses(Excuse.WRONG_VALUES_RESTORED, !isKnownToBeWrong(recovery, data))) {
            fail("NoDifferingDataIsRecovered", recovery.on + " recovers values that are known to be wrong");
        }
    }

    private boolean isKnownToBeWrong(Begun recovery, DataDisk data) {
        return recovery.record.source() == AutomaticRecoveryRecord.Source.MEMBER
                ? recovery.knewThatItDiffers
                : newest.keySet().stream()
                        .anyMatch(
                                lost -> world.wrongSnapshots.wasExposedBefore("", lost, data.wrongValues, recovery.at));
    }

    /** {@link LossCostsSeconds} excuses a member outside the group. The recovery knows the members, and needs no such excuse. */
    private Optional<SimulatedInstance> detachedVoterWith(Write write) {
        return Optional.ofNullable(newest.get(write.cluster())).stream()
                .flatMap(entry -> entry.state().voters().stream())
                .flatMap(voter -> homeOf(voter).stream())
                .filter(it -> !it.inGroup && !it.state.terminal())
                .filter(it -> it.hasData(data -> data.cluster.equals(write.cluster())
                        && data.committed != null
                        && data.committed.state().keys().revision()
                                >= write.receipt().orElseThrow().revision()))
                .findFirst();
    }

    private void requireOrder(Instant earlier, Instant later, Duration clockError, String invariant, String message) {
        if (earlier.isAfter(later)
                && !world.excuses(Excuse.WRONG_CLOCK_OF_SIGNS, !earlier.isAfter(later.plus(clockError)))) {
            fail(invariant, message);
        }
    }

    /** The signs have the store's time, or that of the node if there is no store. */
    private Duration clockError(SimulatedInstance node) {
        if (world.plan.has(Plan.Option.SNAPSHOTS)) {
            return Duration.ofMillis(mostAhead + mostBehind);
        }
        LongSummaryStatistics ahead = Stream.concat(Stream.of(0L, node.wallAhead), node.earlierWallAhead.stream())
                .mapToLong(it -> it)
                .summaryStatistics();
        return Duration.ofMillis(ahead.getMax() - ahead.getMin());
    }

    private void fail(String invariant, String message) {
        world.fail(new Violation(invariant, message));
    }
}
