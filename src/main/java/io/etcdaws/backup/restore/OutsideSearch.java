package io.etcdaws.backup.restore;

import io.etcdaws.backup.ports.RestorePorts;
import io.etcdaws.backup.rules.restore.Candidate;
import io.etcdaws.backup.rules.restore.Finding;
import io.etcdaws.backup.rules.restore.Inventory;
import io.etcdaws.backup.rules.restore.OutsideMembers;
import io.etcdaws.model.Observation;
import io.etcdaws.model.PeerState;
import io.etcdaws.model.advice.Fix;
import io.etcdaws.model.advice.Wording;
import io.etcdaws.model.advice.Wording.Rerun;
import io.etcdaws.model.aws.Instance;
import io.etcdaws.model.aws.InstanceId;
import io.etcdaws.model.etcd.Address;
import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.platform.CommandFailed;
import io.etcdaws.platform.ExitCode;
import io.etcdaws.platform.datadir.DamagedSnapshot;
import io.etcdaws.platform.datadir.DatabaseFile;
import io.etcdaws.platform.files.FileErrors;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Asks EC2 and the old members whether any of them is outside the group. {@link OutsideMembers} decides. */
record OutsideSearch(RestorePorts ports, RestoredData data, Inventory inventory) {

    /**
     * Returns findings for the outside members of the chosen data's cluster, and for an old cluster that is terminated. Fails if members outside the
     * group could keep the old cluster running.
     */
    List<Finding> find(Candidate chosen, Observation seen) throws CommandFailed {
        List<Finding> findings = new ArrayList<>();
        for (ClusterId cluster : Stream.concat(inventory.newestCluster().stream(), chosen.version().cluster().stream())
                .distinct()
                .toList()) {
            List<Candidate> listing = inventory.listing(cluster);
            List<OutsideMembers> lists = listsOf(cluster, listing, seen);
            List<OutsideMembers> latest = IntStream.range(0, lists.size())
                    .filter(index -> !inventory.hasLaterMembersThan(listing.get(index)))
                    .mapToObj(lists::get)
                    .toList();
            if (OutsideMembers.showTermination(latest)) {
                findings.add(new Finding.Terminated(cluster));
            }
            if (chosen.version().isOf(cluster)) {
                lists.stream()
                        .flatMap(it -> it.found().stream().map(Candidate.KnownMember::address))
                        .distinct()
                        .sorted()
                        .forEach(it -> findings.add(
                                new Finding.Outsider(cluster, it, ports.peers().revision(it))));
            }
        }
        return findings;
    }

    private List<OutsideMembers> listsOf(ClusterId cluster, List<Candidate> listing, Observation seen)
            throws CommandFailed {
        List<List<Candidate.KnownMember>> lists = new ArrayList<>();
        for (Candidate one : listing) {
            lists.add(membersIn(one));
        }
        List<Candidate.KnownMember> all = lists.stream().flatMap(List::stream).toList();
        Map<Address, PeerState> answers = ports.peers()
                .probe(all.stream()
                        .map(Candidate.KnownMember::address)
                        .filter(it -> seen.group().findAt(it).isEmpty())
                        .collect(Collectors.toSet()));
        Set<InstanceId> ids = OutsideMembers.toLookUp(all, seen);
        Map<InstanceId, Instance> instances =
                ids.isEmpty() ? Map.of() : ports.aws().lookUp(ids, seen);
        List<OutsideMembers> outside = lists.stream()
                .map(list -> new OutsideMembers(cluster, list, answers, instances, seen))
                .toList();
        for (OutsideMembers list : outside) {
            GroupWatch.refuse(list.refusal());
        }
        return outside;
    }

    private List<Candidate.KnownMember> membersIn(Candidate listing) throws CommandFailed {
        if (!listing.name().equals(data.presentDatabase().toString())) {
            return listing.members();
        }
        try (DatabaseFile file = new DatabaseFile(data.presentDatabase())) {
            return file.members().stream().map(Candidate.KnownMember::of).toList();
        } catch (DamagedSnapshot e) {
            return List.of(); // etcd has started and writes the file, so the next observation has its list.
        } catch (IOException e) {
            throw new CommandFailed(
                    ExitCode.PEERS_FILE,
                    Wording.unchanged("cannot read the members of the old cluster: " + FileErrors.describe(e)),
                    Fix.of(Wording.of(Rerun.after("correct that, and "))));
        }
    }
}
