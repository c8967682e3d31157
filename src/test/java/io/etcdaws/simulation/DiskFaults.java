package io.etcdaws.simulation;

import io.etcdaws.model.etcd.MemberId;
import io.etcdaws.simulation.Step.Kind;
import io.etcdaws.simulation.aws.SimulatedInstance;
import io.etcdaws.simulation.etcd.DataDisk;
import io.etcdaws.simulation.etcd.Entry;
import io.etcdaws.simulation.etcd.SimulatedEtcd;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Replaces disks, and remembers what each fault has taken. An excuse covers only that. */
public final class DiskFaults {
    /** In milliseconds: the documented 2 seconds, and the time for a call. */
    private static final long NOTED_AFTER = 3_000;
    /** A call that a fault has delayed has ended after this time. */
    private static final long RECOVERED_AFTER = 9_000;

    /**
     * One replaced disk.
     *
     * @param before the end of the log before the fault
     * @param after its end after the fault
     * @param evident whether periodic mode had the time to note an entry that the fault took
     */
    private record Fault(
            Kind kind,
            SimulatedInstance machine,
            Optional<MemberId> member,
            Optional<Entry> before,
            Optional<Entry> after,
            boolean evident) {
        boolean took(Entry entry) {
            return before.filter(it -> it.holds(entry)).isPresent()
                    && after.filter(it -> it.holds(entry)).isEmpty();
        }
    }

    private record Applied(MemberId member, int index, long at) {}

    private final Simulation world;
    private final List<Fault> faults = new ArrayList<>();
    private final Map<SimulatedInstance, List<Applied>> watched = new HashMap<>();
    private final Map<SimulatedInstance, Applied> evident = new HashMap<>();

    DiskFaults(Simulation world) {
        this.world = world;
    }

    void lose(SimulatedInstance machine) {
        replace(Kind.LOSE_DISK, machine, null);
    }

    void copy(DataDisk original, SimulatedInstance to) {
        DataDisk copy = original.copy();
        copy.original = original;
        replace(Kind.COPY_DISK, to, copy);
    }

    void rollBack(SimulatedInstance machine, DataDisk earlier) {
        world.note("world", "the disk of " + machine + " is rolled back to " + earlier.last);
        earlier.rolledBackFrom = machine.data != null && machine.hasDataOf(earlier.self)
                ? Math.max(machine.data.highestIndex(), machine.data.rolledBackFrom)
                : Integer.MAX_VALUE;
        replace(Kind.ROLL_BACK_DISK, machine, earlier);
    }

    private void replace(Kind kind, SimulatedInstance machine, @Nullable DataDisk next) {
        Optional<DataDisk> old = Optional.ofNullable(machine.data);
        Optional<DataDisk> same = Optional.ofNullable(next).filter(it -> machine.hasDataOf(it.self));
        Applied known = evident.remove(machine);
        watched.remove(machine);
        faults.add(new Fault(
                kind,
                machine,
                old.map(it -> it.self),
                old.map(it -> it.last),
                same.map(it -> it.last),
                world.plan.examinesData()
                        && ((machine.notedVolume != 0 && machine.notedVolume != machine.volume)
                                || (known != null
                                        && same.filter(it ->
                                                        it.self.equals(known.member) && it.lastIndex() < known.index)
                                                .isPresent()))));
        machine.data = next;
        machine.directoryChanges++;
    }

    /** Follows which entries periodic mode could have noted, without a look at what it did note. */
    void watch(SimulatedInstance machine) {
        SimulatedEtcd process = machine.etcd;
        if (process == null || !process.serves() || machine.fileUnwritable || !world.steadiness.isAttended(machine)) {
            watched.remove(machine);
            return;
        }
        long now = world.time.now();
        List<Applied> seen = watched.computeIfAbsent(machine, _ -> new ArrayList<>());
        seen.add(new Applied(
                process.self(), Objects.requireNonNull(process.disk.committed).index(), now));
        if (seen.removeIf(it -> it.at < now - RECOVERED_AFTER)) {
            seen.stream().filter(it -> it.at <= now - NOTED_AFTER).forEach(it -> evident.put(machine, it));
        }
    }

    boolean hasLost(SimulatedInstance machine) {
        return faults.stream().anyMatch(it -> it.machine == machine && it.kind == Kind.LOSE_DISK);
    }

    public boolean touched(SimulatedInstance machine) {
        return faults.stream().anyMatch(it -> it.machine == machine);
    }

    public boolean touched(MemberId member) {
        return faults.stream().anyMatch(it -> it.member.equals(Optional.of(member)));
    }

    public boolean took(Entry entry) {
        return faults.stream().anyMatch(it -> it.took(entry));
    }

    /** Whether a rollback took the entry before periodic mode could note any that it took. */
    public boolean rolledBackUnnoticed(Entry entry) {
        return faults.stream().anyMatch(it -> it.kind == Kind.ROLL_BACK_DISK && !it.evident && it.took(entry));
    }
}
