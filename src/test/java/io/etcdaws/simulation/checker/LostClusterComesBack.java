package io.etcdaws.simulation.checker;

import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.simulation.Plan;
import io.etcdaws.simulation.Plan.Option;
import io.etcdaws.simulation.Simulation;
import io.etcdaws.simulation.Step;
import io.etcdaws.simulation.Step.Kind;
import io.etcdaws.simulation.aws.SimulatedInstance;
import io.etcdaws.simulation.etcd.ClusterState;
import io.etcdaws.simulation.etcd.SimulatedEtcd;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Where the conditions of an automatic recovery plainly hold, the cluster comes back while the simulated operator does nothing. */
public final class LostClusterComesBack extends Invariant {
    /** In milliseconds: the countdown, the turns of seven nodes, and a restore that waits for the rounds of the others. */
    private static final long SOON = 200_000;

    /** In milliseconds: the time for a snapshot, the recording and two signs of life. */
    private static final long STEADY = 25_000;

    private static final Set<Kind> LOSSES = EnumSet.of(
            Kind.LOSE_ALL,
            Kind.LOSE_MAJORITY,
            Kind.LOSE_MAJORITY_SLOWLY,
            Kind.IMPAIR_MAJORITY,
            Kind.IMPAIR_ALL,
            Kind.STOP_MAJORITY);

    /** These end by themselves, and take neither data nor a proof. */
    private static final Set<Kind> PASSING = EnumSet.of(
            Kind.CRASH,
            Kind.CRASH_AT_CALL,
            Kind.CRASH_AT_STORE,
            Kind.PAUSE,
            Kind.PAUSE_MACHINE,
            Kind.RELOAD,
            Kind.KILL_ETCD,
            Kind.FREEZE_ETCD,
            Kind.REBOOT,
            Kind.ISOLATE,
            Kind.LOSE_MESSAGES,
            Kind.SLOW_MESSAGES,
            Kind.CLOCK_JUMP,
            Kind.WRONG_CLOCKS,
            Kind.AWS_FAILS,
            Kind.AWS_LAGS,
            Kind.TAG_REFUSED,
            Kind.BUCKET_FAILS,
            Kind.STORE_REFUSES,
            Kind.SLOW_STORE,
            Kind.PAUSE_GROUP,
            Kind.CRASH_IN_RECOVERY,
            Kind.REBOOT_IN_RECOVERY,
            Kind.TERMINATE_IN_RECOVERY,
            Kind.RELOAD_IN_RECOVERY,
            Kind.PAUSE_IN_RECOVERY,
            Kind.PAUSE_WHEN_RECOVERED);

    private final Simulation world;

    /** The voters' machines, if all had served steadily when they last were a quorum. */
    private List<SimulatedInstance> voters = List.of();

    private Optional<ClusterId> first = Optional.empty();
    private boolean succeeded;
    private boolean due;

    public LostClusterComesBack(Simulation world) {
        this.world = world;
    }

    /** A later loss needs an operator. */
    @Override
    public void elected(SimulatedEtcd leader) {
        first = first.or(() -> Optional.of(leader.disk.cluster));
        succeeded |= !first.get().equals(leader.disk.cluster);
    }

    /** Is called once a second. */
    public void look() {
        if (!isLost()) {
            voters = steadyVoters();
        }
        boolean wasDue = due;
        due = !succeeded && isLost() && isPlain();
        if (wasDue && succeeded) {
            world.note("checker", "the cluster is back without an operator");
            world.coverage.acted("came back by itself, as it had to");
        }
        if (due && world.time.now() > Math.max(world.plan.quietAt(), world.handWork.pausedUntil) + SOON) {
            world.fail(violated("no node has restored the lost cluster"));
        }
    }

    @Override
    public boolean isPending() {
        return due;
    }

    private List<SimulatedInstance> steadyVoters() {
        Optional<ClusterState> state = world.leader().map(SimulatedEtcd::state);
        List<SimulatedInstance> serving = world.etcd.processes().stream()
                .filter(it -> world.etcd.healthy(it) && it.voter() && world.steadiness.isAttended(it.machine))
                .map(it -> it.machine)
                .toList();
        boolean steady = Math.min(world.steadiness.ofRecorders(), world.steadiness.ofStore()) >= STEADY;
        return steady
                        && state.filter(it -> it.members().size() == serving.size())
                                .isPresent()
                ? serving
                : List.of();
    }

    private boolean isLost() {
        return !voters.isEmpty() && survivors().count() <= voters.size() / 2;
    }

    private Stream<SimulatedInstance> survivors() {
        return voters.stream().filter(SimulatedInstance::runs);
    }

    private boolean isPlain() {
        Plan plan = world.plan;
        List<Kind> kinds = plan.steps().stream().map(Step::kind).toList();
        boolean hasData = plan.has(Option.RECORDING)
                || (survivors().findAny().isPresent() && !plan.has(Kind.TERMINATE_IN_RECOVERY));
        // Otherwise the proof is only in the memory of a process that was there at once.
        boolean proofLasts =
                plan.has(Option.SNAPSHOTS) && !plan.has(Option.EC2_OMITS_TIMES) && !plan.has(Kind.STOP_MAJORITY);
        boolean isUndisturbed = kinds.size() == 1
                && survivors()
                        .allMatch(it -> it.bootedAt < plan.steps().getFirst().at());
        // Each of them may have the newest data.
        boolean isOn = survivors().allMatch(it -> it.recovers)
                && voters.stream().anyMatch(it -> it.recovers)
                && (!plan.has(Option.RECOVERY_ON_SOME) || (isUndisturbed && voters.size() > 1));
        // The group goes on only if each replacement completes its launch hook.
        boolean isInTime = !plan.has(Kind.IMPAIR_MAJORITY, Kind.IMPAIR_ALL)
                || (plan.has(Option.LONG_MAX_LOSS) && !plan.has(Option.RECOVERY_ON_SOME));
        return hasData
                && isOn
                && isInTime
                && (proofLasts || isUndisturbed)
                && !plan.has(Option.EC2_FORGETS)
                // A restore refuses then, because a DNS name may lead to any new instance.
                && !plan.has(Option.DNS_NAMES)
                && kinds.stream().filter(LOSSES::contains).count() == 1
                && kinds.stream().allMatch(it -> LOSSES.contains(it) || PASSING.contains(it));
    }
}
