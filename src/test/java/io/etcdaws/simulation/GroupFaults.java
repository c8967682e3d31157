package io.etcdaws.simulation;

import io.etcdaws.model.aws.ScalingProcess;
import io.etcdaws.simulation.aws.AwsModel;
import io.etcdaws.simulation.aws.SimulatedInstance;
import io.etcdaws.simulation.etcd.SimulatedEtcd;
import java.util.List;
import java.util.function.BooleanSupplier;

/** Injects an operator's call to Auto Scaling, or a member that flaps. */
final class GroupFaults {
    /** In milliseconds, as are the following. */
    private static final long FLAP_UP = 4_000;

    private static final long FLAP_DOWN = 5_000;
    private static final long BETWEEN_CALLS = 6_000;

    private final Simulation world;
    private final AwsModel aws;
    private final Step step;
    private final boolean odd;
    private final long endsAt;

    GroupFaults(Simulation world, Step step) {
        this.world = world;
        this.aws = world.aws;
        this.step = step;
        this.odd = step.amount() % 2 == 1;
        long now = world.time.now();
        this.endsAt = step.kind() == Step.Kind.STANDBY
                ? now + step.amount() * 1_000L
                : Math.max(now, Math.min(now + step.amount() * 4_000L, world.plan.quietAt()));
    }

    void apply(SimulatedInstance machine, SimulatedInstance next) {
        switch (step.kind()) {
            case STANDBY -> standBy(machine, odd);
            case STOP_ETCD_ON_STANDBY -> {
                standBy(machine, odd);
                stopEtcdOnStandby(machine);
            }
            case RETIRE_BESIDE_STANDBY -> {
                standBy(machine, true);
                world.time.after(BETWEEN_CALLS, () -> aws.retire(next));
                world.time.after(3 * BETWEEN_CALLS, () -> stopEtcdOnStandby(machine));
            }
            case DETACH_AND_ATTACH -> detachAndAttach(machine);
            case RETIRE_AND_SCALE_IN -> {
                if (!machine.isLeaving()) {
                    scaleIn();
                    aws.retire(machine);
                }
            }
            case MARK_UNHEALTHY -> aws.markUnhealthy(machine);
            case PROTECT_AND_SCALE_IN -> {
                List<SimulatedInstance> all = aws.inGroup().toList();
                all.forEach(it -> it.protectedFromScaleIn = true);
                scaleIn();
                atEnd(() -> all.forEach(it -> it.protectedFromScaleIn = false));
            }
            case RETAIN -> retain(machine);
            case SUSPEND_LAUNCH ->
                suspend(ScalingProcess.LAUNCH, odd ? () -> aws.terminate(machine) : () -> aws.retire(machine));
            case SUSPEND_TERMINATE ->
                suspend(ScalingProcess.TERMINATE, odd ? () -> aws.terminate(machine) : this::scaleIn);
            case SUSPEND_REPLACEMENT ->
                suspend(
                        odd ? ScalingProcess.HEALTH_CHECK : ScalingProcess.REPLACE_UNHEALTHY,
                        () -> aws.terminate(machine));
            case FLAP_ETCD -> {
                flap(machine);
                if (odd) {
                    aws.retire(machine);
                }
            }
            default -> throw new IllegalArgumentException(step + " is no fault of the group");
        }
    }

    private void standBy(SimulatedInstance machine, boolean lowersCapacity) {
        if (aws.enterStandby(machine)) {
            if (lowersCapacity) {
                scaleIn();
            }
            atEnd(() -> repeatUntil(() -> !machine.isOnStandby() || aws.exitStandby(machine)));
        }
    }

    private void stopEtcdOnStandby(SimulatedInstance machine) {
        if (machine.isOnStandby()) {
            world.operator.stopEtcdUntil(machine, endsAt);
        }
    }

    /** Like {@code systemctl stop}, this also ends the one-shot run before a start. */
    private void detachAndAttach(SimulatedInstance machine) {
        aws.detach(machine);
        if (!machine.inGroup) {
            // The model acts only once on a recommendation to rebalance, so it must not outlast the absence.
            machine.atRisk = false;
            if (odd) {
                scaleIn();
            }
            atEnd(() -> repeatUntil(() -> !machine.runs() || aws.attach(machine)));
        }
    }

    private void retain(SimulatedInstance machine) {
        if (aws.retain(machine)) {
            if (odd) {
                world.operator.stopEtcdUntil(machine, endsAt);
                world.killPrograms(machine);
            }
            atEnd(() -> aws.release(machine));
        }
    }

    private void suspend(ScalingProcess process, Runnable change) {
        aws.suspend(process);
        change.run();
        atEnd(() -> aws.resumeProcesses(process));
    }

    private void flap(SimulatedInstance machine) {
        SimulatedEtcd process = machine.etcd;
        long now = world.time.now();
        if (now < endsAt && machine.runs()) {
            if (process != null && now - process.startedAt >= FLAP_UP) {
                world.note("world", "etcd crashes on " + machine.id);
                machine.etcdDisabledUntil = Math.max(machine.etcdDisabledUntil, now + FLAP_DOWN);
                world.disturbed(process);
                world.etcd.kill(process);
                world.time.after(FLAP_DOWN, () -> world.startEtcd(machine));
            }
            world.time.after(1_000, () -> flap(machine));
        }
    }

    /** The group's minimum size is 1. */
    private void scaleIn() {
        if (aws.desired > 1) {
            aws.setDesired(aws.desired - 1);
        }
    }

    private void atEnd(Runnable action) {
        world.time.after(endsAt - world.time.now(), action);
    }

    /** The operator repeats a call that AWS refuses. */
    private void repeatUntil(BooleanSupplier done) {
        if (!done.getAsBoolean()) {
            world.time.after(BETWEEN_CALLS, () -> repeatUntil(done));
        }
    }
}
