package io.etcdaws.backup.restore.rules;

import io.etcdaws.Samples;
import io.etcdaws.backup.rules.DataStateVersion;
import io.etcdaws.model.ClusterTag;
import io.etcdaws.model.DataDirectory;
import io.etcdaws.model.ScalingGroup;
import io.etcdaws.model.advice.Problem;
import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.model.etcd.SnapshotId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** A backup with a snapshot every 30 minutes. As a program, it prints the seconds of one choice, for {@code scripts/benchmark}. */
public final class LargeBackup {
    private LargeBackup() {}

    public static void main(String[] arguments) {
        RestoreInventory inventory = of(Integer.parseInt(arguments[0]), "intact");
        long start = System.nanoTime();
        choose(RestoreIntent.plainLatest(), inventory);
        System.out.println((System.nanoTime() - start) / 1e9);
    }

    /** Every second snapshot has this state. The older half is of an earlier cluster. */
    static RestoreInventory of(int snapshots, String state) {
        List<InventoryEntry> findings = new ArrayList<>();
        for (int number = snapshots; number > 0; number--) {
            SnapshotId id = new SnapshotId(
                    2 * number > snapshots ? Samples.CLUSTER : new ClusterId(0xc0),
                    Samples.T0.plusSeconds(1800L * number));
            String its = number % 2 == 0 ? state : "intact";
            findings.add(
                    its.equals("hidden")
                            ? new InventoryEntry.Hidden(
                                    id.cluster(), Optional.of(id), "cannot read " + id, true, Optional.empty())
                            : new RestoreCandidate(
                                    id.toString(),
                                    id.toString(),
                                    its.equals("suspect")
                                            ? RestoreCandidate.Kind.SUSPECT
                                            : RestoreCandidate.Kind.SNAPSHOT,
                                    new DataStateVersion(Optional.of(id.cluster()), 10L * number, id.at()),
                                    List.of()));
            if (its.equals("missing")) {
                findings.add(new InventoryEntry.Flaw(
                        id.toString(), InventoryEntry.Flaw.Kind.MISSING, Problem.of(id + " is missing")));
            }
        }
        ScalingGroup group = new ScalingGroup(
                "etcd", 1, List.of(Samples.instance(1)), Optional.of(ClusterTag.parse("c1 replaces c0")));
        return new RestoreInventory(
                Optional.of("s3://backup"),
                Optional.of(Samples.observation(Samples.M0, Samples.SELF, group, DataDirectory.EMPTY, Map.of())),
                findings);
    }

    /** Asks all that a plan or a refusal needs. */
    static List<?> choose(RestoreIntent intent, RestoreInventory inventory) {
        List<InventoryEntry.Continuation> changes = new RestoreCandidateRanking(intent, inventory)
                .toContinue().stream()
                        .map(it -> new InventoryEntry.Continuation(
                                it, it.version().revision() + 5, Optional.empty(), Optional.empty(), false, List.of()))
                        .toList();
        RestoreSelection selection = RestoreSelection.of(intent, inventory.with(changes));
        return List.of(
                selection.refusal(),
                selection
                        .best()
                        .map(it -> List.of(
                                selection.losses(it, Optional.empty()),
                                selection.requestFor(it),
                                selection.limit(it))));
    }
}
