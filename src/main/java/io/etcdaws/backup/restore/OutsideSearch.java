package io.etcdaws.backup.restore;

import io.etcdaws.backup.ports.RestorePorts;
import io.etcdaws.backup.rules.restore.Candidate;
import io.etcdaws.backup.rules.restore.Finding;
import io.etcdaws.backup.rules.restore.Inventory;
import io.etcdaws.backup.rules.restore.OutsideMembers;
import io.etcdaws.model.Observation;
import io.etcdaws.model.PeerState;
import io.etcdaws.model.aws.Instance;
import io.etcdaws.model.aws.InstanceId;
import io.etcdaws.model.etcd.Address;
import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.platform.CommandFailed;
import io.etcdaws.platform.datadir.DatabaseFile;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** Asks EC2 and the old members whether any of them is outside the group. {@link OutsideMembers} decides. */
record OutsideSearch(RestorePorts ports, RestoredData data, Inventory inventory) {

    /** Fails if they could keep the old cluster running. Returns those that have data of the same cluster as the chosen data. */
    List<Finding.Outsider> find(Candidate chosen, Observation seen) throws CommandFailed {
        Optional<ClusterId> replaced = inventory.newestCluster();
        Optional<ClusterId> restored = chosen.version().cluster();
        if (replaced.isPresent() && !replaced.equals(restored)) {
            membersOf(replaced.get(), seen);
        }
        return restored.isEmpty()
                ? List.of()
                : membersOf(restored.get(), seen).stream()
                        .map(it -> new Finding.Outsider(
                                restored.get(), it, ports.peers().revision(it)))
                        .toList();
    }

    private Set<Address> membersOf(ClusterId cluster, Observation seen) throws CommandFailed {
        List<List<Candidate.KnownMember>> lists =
                inventory.listing(cluster).stream().map(this::membersIn).toList();
        List<Candidate.KnownMember> all = lists.stream().flatMap(List::stream).toList();
        Map<Address, PeerState> answers = ports.peers()
                .probe(all.stream()
                        .map(Candidate.KnownMember::address)
                        .filter(it -> seen.group().findAt(it).isEmpty())
                        .collect(Collectors.toSet()));
        Set<InstanceId> ids = OutsideMembers.toLookUp(all, seen);
        Map<InstanceId, Instance> instances =
                ids.isEmpty() ? Map.of() : ports.aws().lookUp(ids, seen);
        Set<Address> found = new TreeSet<>();
        for (List<Candidate.KnownMember> list : lists) {
            OutsideMembers outside = new OutsideMembers(cluster, list, answers, instances, seen);
            GroupWatch.refuse(outside.refusal());
            outside.found().forEach(it -> found.add(it.address()));
        }
        return found;
    }

    private List<Candidate.KnownMember> membersIn(Candidate listing) {
        if (!listing.name().equals(data.presentDatabase().toString())) {
            return listing.members();
        }
        try (DatabaseFile file = new DatabaseFile(data.presentDatabase())) {
            return file.members().stream().map(Candidate.KnownMember::of).toList();
        } catch (IOException e) {
            return List.of(); // etcd has started and writes the file, so the next observation has its list.
        }
    }
}
