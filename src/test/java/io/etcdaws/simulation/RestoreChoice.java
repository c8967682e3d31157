package io.etcdaws.simulation;

import io.etcdaws.model.Observation;
import io.etcdaws.model.PeerState;
import io.etcdaws.rules.backup.Candidate;
import io.etcdaws.rules.backup.Candidate.Kind;
import io.etcdaws.rules.backup.DataChoice;
import io.etcdaws.rules.backup.DataVersion;
import io.etcdaws.rules.backup.KnownData;
import io.etcdaws.rules.backup.Moment;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The data that a simulated restore uses, chosen by the program's rules. The operator asks for the latest, and names the data if the
 * command refuses. The index of the last committed entry stands for the revision.
 *
 * @param named whether the operator has named the data, or wants to go back in time
 */
record RestoreChoice(Candidate data, DataChoice choice, boolean named) {
    static RestoreChoice of(Simulation world, SimulatedInstance machine, boolean replace, Observation seen) {
        List<Candidate> candidates = new ArrayList<>();
        world.snapshots.forEach(entry -> candidates.add(stored(entry, seen)));
        for (SimulatedInstance node : world.machines()) {
            DataDisk disk = node.data;
            boolean listed = node.equals(machine) || seen.group().find(node.id).isPresent();
            if (disk == null || disk.committed == null || !listed) {
                continue;
            }
            if (node.etcd != null && seen.peers().get(node.address) instanceof PeerState.MemberWithData member) {
                candidates.add(Candidate.running(node.id, member, disk.committed.index(), seen));
            } else if (node.equals(machine)) {
                candidates.add(new Candidate("db", "db", Kind.DATABASE, version(disk.committed, seen), List.of()));
            }
        }
        DataChoice.Wish wish =
                new DataChoice.Wish(false, Moment.LATEST, DataChoice.goesBack(replace, false, seen), replace, false);
        DataChoice choice = new DataChoice(wish, new KnownData(candidates, Map.of(), Map.of(), List.of()), seen);
        Candidate file = new Candidate(
                "file", "file", Kind.GIVEN, new DataVersion(Optional.empty(), 1, Instant.EPOCH), List.of());
        return choice.latest()
                .map(data -> new RestoreChoice(
                        data, choice, wish.goesBack() || choice.objection(data).isPresent()))
                .orElseGet(() -> new RestoreChoice(file, choice, true));
    }

    private static Candidate stored(Entry entry, Observation seen) {
        List<Candidate.KnownMember> members =
                entry.state().members().stream().map(Candidate.KnownMember::of).toList();
        return new Candidate(entry.toString(), "snapshot", Kind.SNAPSHOT, version(entry, seen), members);
    }

    private static DataVersion version(Entry entry, Observation seen) {
        return new DataVersion(Optional.of(entry.state().cluster()), entry.index(), seen.now());
    }

    boolean mayRecover() {
        return choice.known().mayRecover(data, choice.seen());
    }
}
