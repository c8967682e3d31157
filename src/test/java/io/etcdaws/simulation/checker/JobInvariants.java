package io.etcdaws.simulation.checker;

import io.etcdaws.membership.round.ports.RoundResult;
import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.model.etcd.Member;
import io.etcdaws.simulation.Plan.Option;
import io.etcdaws.simulation.Simulation;
import io.etcdaws.simulation.etcd.ClusterState;
import io.etcdaws.simulation.etcd.Entry;
import io.etcdaws.simulation.etcd.SimulatedEtcd;
import io.etcdaws.simulation.program.JobPorts;
import io.etcdaws.simulation.program.Program;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.function.Predicate;

/** The jobs do their work, and no harm. */
public record JobInvariants(Simulation world) {
    public List<Invariant> all() {
        return List.of(
                new RoundsGoOn(),
                new BackupCatchesUp(),
                new PruningKeepsTheWayBack(),
                new DefragmentationKeepsQuorum());
    }

    /** Whatever the jobs wait for, the next round begins when it is due, and soon after a reload. */
    final class RoundsGoOn extends Invariant {
        private static final long GRACE = 5_000;
        private static final long LONGEST_ROUND = 60_000;

        @Override
        public void tick() {
            world.aws.machines().forEach(machine -> machine.programs.forEach(this::check));
        }

        private void check(Program program) {
            RoundResult last = program.last;
            long due = program.inRound || last == null
                    ? program.roundBegan + LONGEST_ROUND
                    : Math.max(
                            program.roundEnded,
                            Math.min(program.roundEnded + last.timing().nextIn().toMillis(), program.reloadedAt));
            long late = world.time.now() - due;
            if (late > GRACE && program.isPeriodic() && !program.pausedSince(program.roundBegan)) {
                throw violated("the next round of the " + program + " is " + late / 1000 + " s late");
            }
        }
    }

    /** Soon after the group has converged, a snapshot has what was written until the faults stopped, and the changes are recorded. With rare snapshots, only the first one is due. */
    final class BackupCatchesUp extends Invariant {
        private static final long SOON = 2 * (JobPorts.SNAPSHOT_INTERVAL.toMillis() + Program.INTERVAL.toMillis());

        private final Map<ClusterId, Long> written = new HashMap<>();
        private boolean caughtUp;
        private boolean excused;

        @Override
        public void acknowledged(Entry entry) {
            if (!world.quiet) {
                written.put(entry.state().cluster(), entry.state().keys().revision());
            }
        }

        @Override
        public void tick() {
            if (isPending()) {
                world.leader().ifPresent(leader -> check(leader.disk.cluster));
            }
        }

        private void check(ClusterId cluster) {
            long revision = written.getOrDefault(cluster, 1L);
            StoredBackup backup = new StoredBackup(world.store.files, cluster);
            boolean saved = backup.hasSnapshotWith(world.plan.has(Option.RARE_SNAPSHOTS) ? 1 : revision);
            caughtUp = saved && (!world.plan.has(Option.RECORDING) || backup.isRecordedUpTo(revision + 1));
            boolean late = !caughtUp && world.convergedFor() > SOON;
            excused = late && world.excuses(Excuse.ONLY_WRONG_DATA, isRightOnlyOutside(cluster));
            if (late && !excused) {
                throw violated(
                        (saved ? "nothing is recorded after revision " : "no snapshot has revision ") + revision);
            }
        }

        private boolean isRightOnlyOutside(ClusterId cluster) {
            List<SimulatedEtcd> right = world.etcd.processes().stream()
                    .filter(it -> it.disk.cluster.equals(cluster) && it.disk.wrongValues == 0)
                    .toList();
            return !right.isEmpty() && right.stream().noneMatch(it -> it.machine.inGroup);
        }

        @Override
        public boolean isPending() {
            return !caughtUp && !excused && world.plan.has(Option.SNAPSHOTS) && world.convergedFor() >= 0;
        }
    }

    /** No deletion takes away a cluster's newest restorable revision, nor one that was written within the retention. */
    final class PruningKeepsTheWayBack extends Invariant {

        private record Written(ClusterId cluster, long revision, long at) {}

        private final List<Written> written = new ArrayList<>();

        @Override
        public void committed(SimulatedEtcd leader, Entry entry) {
            long revision = entry.state().keys().revision();
            if (written.stream().noneMatch(it -> it.revision == revision && it.cluster.equals(leader.disk.cluster))) {
                written.add(new Written(leader.disk.cluster, revision, world.store.age()));
            }
        }

        @Override
        public void deletes(String file) {
            world.coverage.acted("deleted a file " + file.substring(file.lastIndexOf('.')));
            written.stream()
                    .map(Written::cluster)
                    .distinct()
                    .forEach(cluster -> StoredBackup.historiesOf(world.store.files, cluster).stream()
                            .map(history -> "/" + history + "/")
                            .filter(file::contains)
                            .forEach(directory -> check(cluster, directory, file)));
        }

        private void check(ClusterId cluster, String directory, String file) {
            Map<String, byte[]> rest = new HashMap<>(world.store.files);
            rest.keySet().removeAll(world.store.orphans);
            NavigableSet<Long> lost = new StoredBackup(rest, directory).restorable();
            long newest = lost.isEmpty() ? 0 : lost.last();
            rest.remove(file);
            lost.removeAll(new StoredBackup(rest, directory).restorable());
            long begin = world.store.age() - JobPorts.RETENTION.toMillis();
            boolean needed = lost.stream()
                    .anyMatch(revision -> revision == newest
                            || written.stream()
                                    .anyMatch(it ->
                                            it.cluster.equals(cluster) && it.revision == revision && it.at > begin));
            boolean suspect =
                    file.endsWith(".json") && rest.containsKey(file.replaceFirst("([^/]+)\\.json$", "suspect-$1.txt"));
            boolean looksOld = world.store.steppedBack
                    || (suspect && world.store.clockAhead >= Duration.ofDays(1).toMillis());
            if (needed && !world.excuses(Excuse.PRUNED_EARLY, looksOld && !lost.contains(newest))) {
                throw violated("without " + file + ", the revisions " + lost + " cannot be restored");
            }
        }
    }

    /** Of three or more voters, a quorum serves while one is defragmented. */
    final class DefragmentationKeepsQuorum extends Invariant {
        @Override
        public void defragments(Program program, SimulatedEtcd process) {
            ClusterState state = process.state();
            long blind = world.time.now() - 2 * MAX_AGE;
            Predicate<Member> other = voter -> !voter.id().equals(process.self());
            Predicate<Member> healthy =
                    voter -> world.etcd.processesOf(voter.id()).anyMatch(world.etcd::healthy);
            Predicate<Member> justLost = voter -> world.recent.hasChanged(voter.id(), program.machine, blind);
            boolean kept = state.voters().size() < 3 || state.hasQuorumOf(other.and(healthy));
            if (!kept
                    && !world.excuses(Excuse.RECENT_CHANGE, state.hasQuorumOf(other.and(healthy.or(justLost))))
                    && !world.excusedBy.pause(program, blind)) {
                throw violated(program + " defragments " + process.machine + ", which the quorum needs");
            }
        }
    }
}
