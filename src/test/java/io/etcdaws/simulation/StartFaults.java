package io.etcdaws.simulation;

import io.etcdaws.membership.rules.data.DataDamageRules;
import io.etcdaws.model.StoppedMemberData;
import io.etcdaws.model.TrialStartResult;
import io.etcdaws.model.etcd.Member;
import io.etcdaws.simulation.aws.SimulatedInstance;
import io.etcdaws.simulation.etcd.DataDisk;
import io.etcdaws.simulation.etcd.Entry;
import io.etcdaws.simulation.etcd.SimulatedEtcd;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** Keeps etcd from starting. Most of these faults stop a serving etcd, and leave something behind that its next start could mistake for damage, or for sound data. */
public record StartFaults(Simulation world) {
    public enum Setup {
        PORT_IN_USE,
        WRONG_VERSION,
        BROKEN_PROGRAM
    }

    /** In milliseconds: long enough for a client's write. */
    private static final long MINORITY_DOWN = 9_000;

    /** In milliseconds: longer than the time between two rounds. */
    private static final long UNTIL_STOP_IS_SEEN = 40_000;

    void apply(Step step, SimulatedInstance machine) {
        SimulatedEtcd process = machine.etcd;
        if (process == null || !process.serves()) {
            return;
        }
        long millis = Math.min(step.amount() * 1000L, world.plan.quietAt() - world.time.now());
        boolean odd = step.amount() % 2 == 1;
        switch (step.kind()) {
            case LOSE_LOG_END ->
                loseWrites(
                        process,
                        odd,
                        millis,
                        earlier -> shorten(process, Objects.requireNonNull(earlier.committed), true));
            case ROLL_BACK_NEEDED_DISK ->
                loseWrites(process, true, millis, earlier -> world.diskFaults.rollBack(machine, earlier));
            case ROLL_BACK_ONLY_VOLUME -> {
                var noted = machine.notedEntry;
                loseWrites(process, true, millis, earlier -> {
                    machine.volume++;
                    machine.notedEntry = noted;
                    world.diskFaults.rollBack(machine, earlier);
                });
            }
            case ROLL_BACK_ALL_FILES -> putFilesBack(process, millis);
            case LOG_WRITE_HANGS ->
                world.etcd.liveLeader(process).ifPresent(leader -> hangLogWrite(process, leader, odd));
            case MOVE_DATA_AWAY -> moveDataAway(process, odd, millis);
            default -> {
                machine.brokenSetup = Optional.of(Setup.values()[step.amount() % 3]);
                world.time.after(millis, () -> machine.brokenSetup = Optional.empty());
                stop(process);
            }
        }
    }

    void applyToGroup(Step step, SimulatedInstance machine, List<SimulatedInstance> machines) {
        List<SimulatedInstance> others =
                machines.stream().filter(it -> it != machine).toList();
        long millis = step.amount() * 1000L;
        switch (step.kind()) {
            case FAIL_LOCAL_READ -> machine.readFaults.add(LocalReadFault.of(step.amount()));
            case LOSE_LATE_FOUNDER -> loseLateFounder(machine, others.getFirst(), others.getLast(), millis);
            case REBOOT_OTHERS -> others.forEach(other -> rebootSlowly(other, millis));
            case REPLACE_BESIDE_REBOOT -> {
                rebootSlowly(machine, millis);
                others.forEach(world.aws::terminate);
            }
            default -> {
                rebootSlowly(machine, millis);
                others.forEach(world.diskFaults::lose);
                others.forEach(world::reboot);
            }
        }
    }

    private void loseLateFounder(
            SimulatedInstance late, SimulatedInstance behind, SimulatedInstance intact, long millis) {
        rebootSlowly(late, 25_000);
        world.time.after(22_000, () -> rebootSlowly(behind, 25_000));
        world.time.after(45_000, () -> {
            rebootSlowly(intact, millis);
            world.note("world", "the late founder loses its disk");
            world.diskFaults.lose(late);
            world.reboot(late);
        });
    }

    void rebootSlowly(SimulatedInstance machine, long millis) {
        disable(machine, millis);
        world.reboot(machine);
    }

    void blockJoin(Step step) {
        world.aws.setDesired(world.aws.desired + 1);
        SimulatedInstance machine = world.aws.launch();
        switch (step.amount() % 3) {
            case 0 -> machine.brokenSetup = Optional.of(Setup.BROKEN_PROGRAM);
            case 1 -> machine.fileUnwritable = true;
            default -> world.machines().forEach(other -> world.network.cut(machine.address, other.address));
        }
        world.time.after(step.amount() * 1000L, () -> {
            machine.brokenSetup = Optional.empty();
            machine.fileUnwritable = false;
            world.network.heal();
            world.disturbed();
        });
    }

    /** What a scratch etcd does on this machine, and what the program makes of that. */
    public TrialStartResult trial(SimulatedInstance machine, StoppedMemberData data) {
        Optional<Setup> setup = machine.brokenSetup.filter(it -> it != Setup.PORT_IN_USE);
        String version = setup.equals(Optional.of(Setup.WRONG_VERSION)) ? "3.3.27" : world.plan.version().text;
        return setup.isPresent() || machine.hasData(disk -> disk.damaged)
                ? DataDamageRules.judge(
                        data,
                        version,
                        "panic",
                        setup.filter(Setup.BROKEN_PROGRAM::equals).map(_ -> "panic"))
                : new TrialStartResult(TrialStartResult.Outcome.STARTS, version, "");
    }

    /** After some writes and a loss of power, {@code goBack} gets the disk as it was before them. */
    private void loseWrites(SimulatedEtcd process, boolean all, long millis, Consumer<DataDisk> goBack) {
        DataDisk earlier = process.disk.copy();
        Entry kept = Objects.requireNonNull(process.disk.committed);
        List<SimulatedEtcd> others = world.etcd.processes().stream()
                .filter(it -> it != process && it.machine.inGroup)
                .toList();
        List<SimulatedEtcd> behind = others.subList(0, all ? others.size() / 2 : 0);
        behind.forEach(other -> stopFor(other, MINORITY_DOWN));
        world.time.after(MINORITY_DOWN, () -> {
            if (world.quiet || process.machine.etcd != process || kept.equals(process.disk.committed)) {
                return;
            }
            if (all) {
                others.stream().skip(behind.size()).forEach(other -> disable(other.machine, millis));
            }
            cutPower(process, all);
            goBack.accept(earlier);
        });
    }

    /** The entry must be committed without this member. */
    private void hangLogWrite(SimulatedEtcd process, SimulatedEtcd leader, boolean all) {
        Entry entry = Objects.requireNonNull(process.disk.committed);
        Entry before = entry.before();
        if (process == leader || before == null || before.before() == null || !entry.equals(leader.disk.last)) {
            return;
        }
        Predicate<Member> hasIt = voter ->
                !voter.id().equals(process.self()) && leader.matched.getOrDefault(voter.id(), 0) >= entry.index();
        if (before.state().hasQuorumOf(hasIt)) {
            leader.matched.put(process.self(), before.index());
            cutPower(process, all);
            shorten(process, before, false);
        }
    }

    private void shorten(SimulatedEtcd process, Entry last, boolean acknowledged) {
        DataDisk disk = process.disk;
        world.note(
                "world", "the log on " + process.machine + " ends at " + last + ", its database at " + disk.committed);
        disk.applied = disk.committed;
        disk.acknowledgedApplied = acknowledged;
        disk.last = last;
        disk.committed = last;
    }

    /** A minority misses some writes. Then the others stop, and periodic mode has the time to see that. */
    private void putFilesBack(SimulatedEtcd process, long millis) {
        SimulatedInstance machine = process.machine;
        DataDisk earlier = process.disk.copy();
        var noted = machine.notedEntry;
        List<SimulatedEtcd> others =
                world.etcd.processes().stream().filter(it -> it != process).toList();
        List<SimulatedEtcd> behind = others.subList(0, others.size() / 2);
        behind.forEach(other -> stopFor(other, MINORITY_DOWN + UNTIL_STOP_IS_SEEN));
        world.time.after(MINORITY_DOWN, () -> {
            others.stream().skip(behind.size()).forEach(other -> stopFor(other, UNTIL_STOP_IS_SEEN + millis));
            stopFor(process, UNTIL_STOP_IS_SEEN + 1_000);
        });
        world.time.after(MINORITY_DOWN + UNTIL_STOP_IS_SEEN, () -> {
            world.reboot(machine);
            machine.notedEntry = noted;
            world.diskFaults.rollBack(machine, earlier);
        });
    }

    private void stopFor(SimulatedEtcd process, long millis) {
        disable(process.machine, millis);
        stop(process);
    }

    private void cutPower(SimulatedEtcd process, boolean all) {
        world.aws.machines().stream()
                .filter(it -> it == process.machine || (all && it.inGroup && it.runs()))
                .toList()
                .forEach(world::reboot);
    }

    /** The operator puts the data back before the machine boots again. */
    private void moveDataAway(SimulatedEtcd process, boolean restart, long millis) {
        process.disk.movedAway = true;
        world.time.after(millis, () -> {
            process.disk.movedAway = false;
            process.disk.movedBackAt = world.time.now();
        });
        stop(process);
        if (restart) {
            process.machine.periodic().forEach(world::crash);
        }
    }

    private void disable(SimulatedInstance machine, long millis) {
        machine.etcdDisabledUntil = Math.min(world.time.now() + millis, world.plan.quietAt());
    }

    private void stop(SimulatedEtcd process) {
        world.disturbed(process);
        world.etcd.kill(process);
        world.startEtcdLater(process.machine);
    }
}
