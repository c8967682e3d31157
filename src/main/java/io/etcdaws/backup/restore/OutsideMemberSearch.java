package io.etcdaws.backup.restore;

import io.etcdaws.backup.restore.ports.RestorePorts;
import io.etcdaws.backup.restore.rules.InventoryEntry;
import io.etcdaws.backup.restore.rules.OutsideMemberRules;
import io.etcdaws.backup.restore.rules.OutsideMembers;
import io.etcdaws.backup.restore.rules.RestoreCandidate;
import io.etcdaws.backup.restore.rules.RestoreInventory;
import io.etcdaws.model.Observation;
import io.etcdaws.model.advice.Fix;
import io.etcdaws.model.advice.ProblemText;
import io.etcdaws.model.advice.ProblemText.Rerun;
import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.platform.CommandFailedException;
import io.etcdaws.platform.ExitCode;
import io.etcdaws.platform.datadir.DamagedSnapshotException;
import io.etcdaws.platform.datadir.DatabaseFile;
import io.etcdaws.platform.files.FileErrors;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Asks EC2 and the old members whether any of them is outside the group. {@link OutsideMemberRules} decides. */
record OutsideMemberSearch(RestorePorts ports, DataDirectorySwap data, RestoreInventory inventory) {

    /**
     * Returns findings for the outside members of the chosen data's cluster, and for an old cluster that is terminated. Fails if members outside the
     * group could keep the old cluster running.
     */
    List<InventoryEntry> find(RestoreCandidate chosen, Observation seen) throws CommandFailedException {
        List<InventoryEntry> findings = new ArrayList<>();
        for (ClusterId cluster : Stream.concat(
                        inventory.newestCluster().stream(), inventory.inCluster(chosen).cluster().stream())
                .distinct()
                .toList()) {
            List<RestoreCandidate> listing = inventory.listing(cluster);
            List<OutsideMemberRules> lists = listsOf(cluster, listing, seen);
            List<OutsideMemberRules> latest = IntStream.range(0, listing.size())
                    .filter(index -> !inventory.hasLaterMembersThan(listing.get(index)))
                    .mapToObj(lists::get)
                    .toList();
            if (OutsideMemberRules.showTermination(latest)) {
                findings.add(new InventoryEntry.Terminated(cluster));
            }
            if (inventory.inCluster(chosen).isOf(cluster)) {
                lists.stream()
                        .flatMap(it -> it.found().stream().map(RestoreCandidate.KnownMember::address))
                        .distinct()
                        .sorted()
                        .forEach(it -> findings.add(new InventoryEntry.Outsider(
                                cluster, it, ports.peers().revision(it))));
            }
        }
        return findings;
    }

    private List<OutsideMemberRules> listsOf(ClusterId cluster, List<RestoreCandidate> listing, Observation seen)
            throws CommandFailedException {
        List<List<RestoreCandidate.KnownMember>> lists = new ArrayList<>();
        for (RestoreCandidate one : listing) {
            lists.add(membersIn(one));
        }
        List<OutsideMemberRules> outside =
                new OutsideMemberProbe(ports.peers()::probe, ports.aws()::lookUp).examine(cluster, lists, seen);
        RestoreGroupMonitor.refuse(OutsideMemberRules.possibleQuorumIn(outside).map(OutsideMembers::refusal));
        return outside;
    }

    private List<RestoreCandidate.KnownMember> membersIn(RestoreCandidate listing) throws CommandFailedException {
        if (!listing.name().equals(data.presentDatabase().toString())) {
            return listing.members();
        }
        try (DatabaseFile file = new DatabaseFile(data.presentDatabase())) {
            return file.members().stream().map(RestoreCandidate.KnownMember::of).toList();
        } catch (DamagedSnapshotException _) {
            return List.of(); // etcd has started and writes the file, so the next observation has its list.
        } catch (IOException e) {
            throw new CommandFailedException(
                    ExitCode.PEERS_FILE,
                    ProblemText.unchanged("cannot read the members of the old cluster: " + FileErrors.describe(e)),
                    Fix.of(ProblemText.of(Rerun.after("correct that, and "))));
        }
    }
}
