package io.etcdaws.simulation.checker;

import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.model.etcd.Member;
import io.etcdaws.model.etcd.MemberId;
import io.etcdaws.simulation.Simulation;
import io.etcdaws.simulation.etcd.DataDisk;
import io.etcdaws.simulation.etcd.DatabaseImage;
import io.etcdaws.simulation.etcd.Entry;
import io.etcdaws.simulation.etcd.SimulatedEtcd;
import io.etcdaws.simulation.program.InFlight;
import io.etcdaws.simulation.program.Program;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;

/**
 * A snapshot with a member's wrong values is marked as suspect if a right majority of witnesses served when it was saved, or has outvoted the member
 * since. If the right majority has too few witnesses, the snapshot at least does not count as confirmed.
 */
public final class WrongSnapshotsAreMarked extends Invariant {
    /** In milliseconds: longer than a round, in which a node sees who serves, or tries a failed job again. */
    private static final long SOON = 45_000;

    /** In milliseconds: long enough for the next regular comparison, and for two more that prove a difference. */
    private static final long PROVEN_AFTER = 6 * Program.INTERVAL.toMillis();

    /** The wrong values that one fault has caused, in one cluster. A restored cluster cannot outvote those that it began with. */
    private record Values(ClusterId cluster, int number) {
        Values(DataDisk data) {
            this(data.cluster, data.wrongValues);
        }
    }

    private record Outvoted(Program program, MemberId member, Values values, long at) {}

    private final Simulation world;
    /** The descriptions of the snapshots with wrong values. */
    private final Set<String> wrong = new TreeSet<>();

    private final Map<String, Long> storedAt = new HashMap<>();
    private final Map<String, Long> exposedAt = new HashMap<>();
    private final Map<Values, Long> provenAt = new HashMap<>();
    private final Map<SimulatedEtcd, Long> inMinoritySince = new HashMap<>();
    private final List<Outvoted> outvoted = new ArrayList<>();

    public WrongSnapshotsAreMarked(Simulation world) {
        this.world = world;
    }

    @Override
    public void stored(String file) {
        storedAt.put(file, world.time.now());
        String dataFile = file.replace(".json", ".db.gz");
        byte[] data = world.store.files.get(dataFile);
        if (file.endsWith(".json") && data != null && hasWrongValues(data)) {
            wrong.add(file);
            world.note("checker", "snapshot " + StoredDates.idOf(file) + " has wrong values");
            // The members are asked between the two files, so the majority must have served all that time.
            long asking = world.time.now() - storedAt.getOrDefault(dataFile, world.time.now());
            if (world.steadiness.ofCluster() > Math.max(SOON, asking)
                    && world.steadiness.ofStore() > SOON
                    && hasRightMajority(file, _ -> true)
                    && !excusesHiddenVoter(file)) {
                requireDoubt(file);
            }
        }
    }

    private void requireDoubt(String file) {
        if (world.leader().filter(world.disputes::isDecided).isPresent()) {
            requireMark(file);
        } else if (StoredDates.of(world).isConfirmed(file)) {
            throw violated("snapshot " + StoredDates.idOf(file) + " has disputed values, and counts as confirmed");
        } else if (StoredDates.of(world).isSuspect(StoredDates.idOf(file))) {
            world.note("checker", "snapshot " + StoredDates.idOf(file) + " may be marked as suspect, and is");
        }
    }

    private static boolean hasWrongValues(byte[] compressed) {
        try (InputStream data = new GZIPInputStream(new ByteArrayInputStream(compressed))) {
            return DatabaseImage.of(data.readAllBytes()).wrongValues() != 0;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Neither the group nor the member list has the new address of a detached instance. */
    private boolean excusesHiddenVoter(String file) {
        Predicate<SimulatedEtcd> canBeFound = it -> it.machine.inGroup
                || it.state()
                        .find(it.self())
                        .filter(own -> own.isAt(it.address()))
                        .isPresent();
        return !StoredDates.of(world).isSuspect(StoredDates.idOf(file))
                && world.excuses(Excuse.OUTSIDE_THE_GROUP, !hasRightMajority(file, canBeFound));
    }

    /** A simulated restore asks for no hashes, and an etcd that was stopped for a shutdown gives none. */
    private boolean hasRightMajority(String file, Predicate<SimulatedEtcd> counts) {
        Predicate<SimulatedEtcd> right = it -> it.disk.wrongValues == 0
                && world.etcd.healthy(it)
                && !world.etcd.anyProcess(other -> !world.network.connected(it.address(), other.address()));
        return world.aws.desired > 0
                && world.aws.inGroup().allMatch(it -> it.restore == null)
                && world.leader()
                        .filter(leader -> file.contains("/"
                                + StoredBackup.historiesOf(world.store.files, leader.disk.cluster)
                                        .getLast() + "/"))
                        .filter(leader -> leader.state()
                                .hasQuorumOf(voter ->
                                        world.etcd.processesOf(voter.id()).anyMatch(right.and(counts))))
                        .isPresent();
    }

    @Override
    public void removedVoter(SimulatedEtcd leader, Entry entry, InFlight flight, Member voter) {
        if (RebuildInvariants.isRebuild(flight)
                && flight.machine()
                        .hasData(it -> it.wrongValues != 0 && !it.damaged && !it.lacksAcknowledgedEntries())) {
            Values values = new Values(Objects.requireNonNull(flight.machine().data));
            outvoted.add(new Outvoted(flight.program(), voter.id(), values, world.time.now()));
        }
    }

    @Override
    public void tick() {
        followMinority();
        outvoted.removeIf(
                it -> !it.program.alive() || it.program.pausedSince(it.at) || world.store.lostAt > it.at - SOON);
        for (Outvoted one : List.copyOf(outvoted)) {
            if (Math.min(world.time.now() - one.at, world.steadiness.ofStore()) > SOON) {
                outvoted.remove(one);
                provenAt.putIfAbsent(one.values, world.time.now());
                wrong.stream()
                        .filter(file -> StoredDates.of(world).isSavedBy(file, one.member))
                        .filter(file -> !(hasRightMajority(file, _ -> true) && excusesHiddenVoter(file)))
                        .forEach(this::requireMark);
            }
        }
    }

    /** A member counts as outvoted once its node had the time to prove that, even if it is not rebuilt. */
    private void followMinority() {
        long now = world.time.now();
        List<SimulatedEtcd> minority = world.etcd.processes().stream()
                .filter(it -> it.disk.wrongValues != 0 && !provenAt.containsKey(new Values(it.disk)))
                .filter(world.disputes::isOutvoted)
                .toList();
        inMinoritySince.keySet().retainAll(minority);
        for (SimulatedEtcd process : minority) {
            long since = inMinoritySince.computeIfAbsent(process, _ -> now);
            if (Math.min(now - since, world.steadiness.ofCluster()) > PROVEN_AFTER) {
                inMinoritySince.remove(process);
                world.note("checker", "the node of " + process.machine + " had the time to prove its values wrong");
                process.machine
                        .periodic()
                        .forEach(it -> outvoted.add(new Outvoted(it, process.self(), new Values(process.disk), now)));
            }
        }
    }

    @Override
    public boolean isPending() {
        return !outvoted.isEmpty() && !wrong.isEmpty();
    }

    private void requireMark(String file) {
        String snapshot = StoredDates.idOf(file);
        exposedAt.putIfAbsent(snapshot, world.time.now());
        if (!StoredDates.of(world).isSuspect(snapshot)) {
            throw violated("snapshot " + snapshot + " has wrong values, and is not marked as suspect");
        }
        world.note("checker", "snapshot " + snapshot + " must be marked as suspect, and is");
    }

    /** Whether the program had to know by then that a snapshot, or any source with the same values, is wrong. */
    boolean wasExposedBefore(String snapshot, ClusterId cluster, int wrongValues, long moment) {
        return Stream.of(exposedAt.get(snapshot), provenAt.get(new Values(cluster, wrongValues)))
                .anyMatch(at -> at != null && at < moment && world.store.lostAt < at);
    }
}
