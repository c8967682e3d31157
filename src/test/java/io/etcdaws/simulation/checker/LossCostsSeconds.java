package io.etcdaws.simulation.checker;

import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.simulation.Clients.Write;
import io.etcdaws.simulation.Plan;
import io.etcdaws.simulation.Simulation;
import io.etcdaws.simulation.aws.SimulatedInstance;
import io.etcdaws.simulation.etcd.Entry;
import io.etcdaws.simulation.etcd.SimulatedEtcd;
import io.etcdaws.simulation.time.VirtualTime;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * After the restore of a lost cluster, every write is back that a surviving database, its log or the store had, or that was acknowledged an interval
 * and an upload before the loss while the store worked. Otherwise the operator has accepted the loss of that very write.
 */
public final class LossCostsSeconds extends Invariant {
    /** In milliseconds: the default of {@code changes.interval}, and 2 seconds for an upload. */
    private static final long RECORDED_AFTER = 7_000;
    /** After a fault, another node takes over the recording within this time, or a new snapshot closes the gap. */
    private static final long RESUMED_AFTER = 20_000;

    /** An acknowledged write that the group has not lost so far. */
    private static final class Kept {
        final Write write;
        final long at;
        /** After a restore, this is the first entry of the new cluster. */
        Entry entry;

        boolean dueInBackup;

        Kept(Write write, Entry entry, long at) {
            this.write = write;
            this.entry = entry;
            this.at = at;
        }

        ClusterId cluster() {
            return entry.state().cluster();
        }
    }

    private final Simulation world;
    private final List<Kept> kept = new ArrayList<>();
    private final Map<Map<String, String>, Entry> entries = new HashMap<>();

    public LossCostsSeconds(Simulation world) {
        this.world = world;
    }

    public void add(Write write, Entry entry) {
        entries.put(write.values(), entry);
        boolean isOfGroup = world.aws.tag.stream()
                .allMatch(tag -> tag.names(write.cluster()) || tag.restore().isPresent());
        if (isOfGroup && write.values().keySet().stream().allMatch(key -> key.startsWith(ClientHistory.PREFIX))) {
            // Other invariants judge a leader that lacks writes, and a second cluster.
            kept.removeIf(it -> !entry.holds(it.entry) && !it.entry.holds(entry));
            kept.add(new Kept(write, entry, world.time.now()));
        }
    }

    Optional<Entry> entryOf(ClientHistory.Done write) {
        return Optional.ofNullable(entries.get(write.values()));
    }

    /** Notes which writes the backup must have by now. */
    public void look() {
        if (world.aws.isTagged(tag -> tag.restore().isEmpty())) {
            kept.removeIf(it -> world.aws.isGivenUp(it.cluster()));
        }
        if (world.aws.isTagged(tag -> world.strays.stream().anyMatch(tag::names))) {
            kept.clear(); // An operator has replaced the cluster by hand, which the invariants of hand work judge.
        }
        if (world.plan.has(Plan.Option.RECORDING)
                && Math.min(world.steadiness.ofRecorders(), world.steadiness.ofStore()) >= RESUMED_AFTER
                && world.survivingDisks().allMatch(it -> it.wrongValues == 0)) {
            for (Kept one : kept) {
                one.dueInBackup |= one.at <= world.time.now() - RECORDED_AFTER;
            }
        }
    }

    /** The writes that a restore on this machine cannot get now. Only these may be missing in the data that it advises. */
    public Set<Write> outOfReachOf(SimulatedInstance here) {
        boolean readsStore = world.steadiness.ofStore() > 0 && !hasSuspectFiles();
        Predicate<Kept> inBackup = inBackup();
        return kept.stream()
                .filter(it -> !(readsStore && inBackup.test(it)))
                .filter(it -> world.aws
                        .inGroup()
                        .noneMatch(other -> other.hasData(data -> !data.movedAway && data.hasApplied(it.entry))
                                && isReadable(other, here)))
                .map(it -> it.write)
                .collect(Collectors.toSet());
    }

    /** Whether a restore on this machine cannot read the revision of some node now. */
    public boolean hasUnreadableData(SimulatedInstance here) {
        return world.aws.inGroup().anyMatch(other -> other.runs() && other.data != null && !isReadable(other, here));
    }

    private boolean isReadable(SimulatedInstance machine, SimulatedInstance here) {
        SimulatedEtcd process = machine.etcd;
        return machine == here
                || (process != null
                        && !process.frozen
                        && world.network.connected(here.address, machine.address)
                        && world.calls.lost + world.calls.slow == 0
                        && world.calls.awsIsAccurate());
    }

    private boolean hasSuspectFiles() {
        return world.badData.hasChangedValues()
                && world.store.files.entrySet().stream()
                        .anyMatch(it -> (it.getKey() + new String(it.getValue(), StandardCharsets.ISO_8859_1))
                                .contains("suspect"));
    }

    /** A store that has lost a file owes only what it still has. */
    private Predicate<Kept> inBackup() {
        Map<String, byte[]> files = new HashMap<>(world.store.files);
        files.keySet().removeAll(world.store.orphans);
        Map<ClusterId, NavigableSet<Long>> restorable = new HashMap<>();
        return it -> restorable
                                .computeIfAbsent(it.cluster(), cluster -> new StoredBackup(files, cluster).restorable())
                                .ceiling(it.entry.state().keys().revision())
                        != null
                || (it.dueInBackup && world.store.lostAt == VirtualTime.NEVER);
    }

    /**
     * Checks the data that a restore puts in place.
     *
     * @param uncheckedSince when the group was tagged, if the operator accepted a loss, or replaces data that could not be read
     */
    public void placed(Entry restored, SimulatedInstance here, Predicate<Write> accepted, OptionalLong uncheckedSince) {
        Map<String, String> values = restored.state().keys().values();
        List<Kept> lost = kept.stream().filter(it -> !isBack(it.write, values)).toList();
        Predicate<Kept> inBackup = inBackup();
        for (Kept one : lost) {
            if (!accepted.test(one.write)) {
                Optional<String> keeper = inBackup.test(one)
                        ? Optional.of("the backup must have")
                        : survivorWith(one.entry).map(it -> it + " has");
                boolean unseen = one.at > uncheckedSince.orElse(Long.MAX_VALUE)
                        && here.setAside.stream().noneMatch(data -> data.hasApplied(one.entry));
                keeper.filter(_ -> !world.excuses(Excuse.WRITE_DURING_RESTORE, unseen))
                        .ifPresent(
                                it -> world.fail(violated("the restored data lacks " + one.write + ", which " + it)));
            }
        }
        world.coverage.acted(
                lost.isEmpty()
                        ? "restored all writes"
                        : lost.stream().anyMatch(it -> accepted.test(it.write))
                                ? "restored with an accepted loss"
                                : "restored all but unsaved writes");
        kept.removeAll(lost);
        kept.forEach(it -> it.entry = restored);
    }

    /** The acknowledged writes that the group has not lost before, and that these values lack. */
    List<Write> missingIn(Map<String, String> values) {
        return kept.stream()
                .map(it -> it.write)
                .filter(it -> !isBack(it, values))
                .toList();
    }

    /** No value is written twice, so the values tell which writes the data has. */
    private boolean isBack(Write write, Map<String, String> values) {
        return write.values().keySet().stream()
                .allMatch(key -> world.clients.writes.stream()
                        .filter(other -> other.receipt()
                                .filter(it -> it.at().isBefore(write.sentAt()))
                                .isEmpty())
                        .anyMatch(other -> values.getOrDefault(key, "")
                                .equals(other.values().get(key))));
    }

    private Optional<SimulatedInstance> survivorWith(Entry entry) {
        return world.machines().stream()
                .filter(it -> !it.state.terminal())
                .filter(it -> Stream.concat(Stream.ofNullable(it.data), it.setAside.stream())
                        .anyMatch(data -> (data.hasApplied(entry)
                                        || (!data.damaged && data.tail().contains(entry)))
                                && data.wrongValues == 0
                                && data.original == null))
                .filter(it -> !world.excusedBy.beingOutside(it) && !world.excusedBy.movedData(it))
                .findFirst();
    }
}
