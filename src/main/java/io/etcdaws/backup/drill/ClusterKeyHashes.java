package io.etcdaws.backup.drill;

import io.etcdaws.backup.restore.rules.DataName;
import io.etcdaws.backup.restore.rules.DrillHashCheck;
import io.etcdaws.backup.restore.rules.RestoreRequest;
import io.etcdaws.backup.rules.BackupHistories;
import io.etcdaws.backup.snapshot.RestoreDrill;
import io.etcdaws.backup.snapshot.RestoreDrill.Skipped;
import io.etcdaws.backup.snapshot.Snapshot;
import io.etcdaws.membership.compare.MemberHashComparer;
import io.etcdaws.model.Observation;
import io.etcdaws.model.ObservedCluster;
import io.etcdaws.model.advice.EtcdAwsCommand;
import io.etcdaws.model.advice.Fix;
import io.etcdaws.model.advice.Problem;
import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.model.etcd.Member;
import io.etcdaws.model.etcd.SnapshotId;
import io.etcdaws.platform.etcd.EtcdException;
import io.etcdaws.platform.etcd.KeysHash;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** The hashes of the cluster's keys at one revision, with which a drill compares, see {@link DrillHashCheck}. */
final class ClusterKeyHashes {
    private static final String COMPACTED = "the cluster has compacted its history since";
    private static final Fix FOR_NEW_SNAPSHOT = Fix.of("save a new snapshot", EtcdAwsCommand.SAVE_SNAPSHOT)
            .then("then test it", EtcdAwsCommand.VERIFY_SNAPSHOT);

    private final SnapshotId id;
    private final Optional<DrillHashCheck> check;
    private final Map<Member, KeysHash> hashes = new LinkedHashMap<>();
    private final List<String> failures = new ArrayList<>();
    private final List<String> obstacles = new ArrayList<>();
    private boolean metCompaction;

    /** Asks the members, and blocks. */
    ClusterKeyHashes(MemberHashComparer comparer, Observation seen, Snapshot snapshot, BackupHistories histories) {
        id = snapshot.id();
        ClusterId cluster = histories.clusterOf(id.cluster());
        long revision = snapshot.revision();
        Optional<String> abandoned = histories.describeEnd(id.cluster());
        check = ObservedCluster.toBackUp(seen)
                .map(ObservedCluster::view)
                .filter(view -> view.id().equals(cluster) && abandoned.isEmpty())
                .map(view -> new DrillHashCheck(view, snapshot.provenance().member()));
        if (check.isEmpty()) {
            obstacles.add(abandoned.orElse("no member of its cluster " + cluster + " serves"));
        }
        for (Member member : check.map(DrillHashCheck::witnesses).orElse(List.of())) {
            seen.addressOf(member, cluster)
                    .map(comparer.endpoints())
                    .ifPresentOrElse(
                            at -> ask(member, () -> comparer.hashAt(at, revision)),
                            () -> obstacles.add(member + " does not serve"));
        }
    }

    private void ask(Member member, Supplier<KeysHash> hash) {
        try {
            hashes.put(member, hash.get());
        } catch (EtcdException e) {
            if (e.isCompacted()) {
                metCompaction = true;
                obstacles.add(COMPACTED);
            } else {
                failures.add(member + " gives no hash: " + e.getMessage());
            }
        }
    }

    /**
     * Returns the report of a drill that has passed.
     *
     * @param done what the drill has done so far, for people
     * @throws IOException if the keys differ, or a member that serves gives no hash
     * @throws Skipped if the cluster has nothing to compare with
     */
    String confirm(KeysHash restored, String done) throws IOException, Skipped {
        List<Member> agreeing = comparable(restored, true);
        List<Member> differing = comparable(restored, false);
        DrillHashCheck.Result result =
                check.map(it -> it.of(agreeing.size(), differing.size())).orElse(DrillHashCheck.Result.NOT_COMPARED);
        if (result == DrillHashCheck.Result.SAME) {
            return done + ", and has the same keys as the cluster (compared with " + names(agreeing) + ")";
        }
        if (result == DrillHashCheck.Result.DIFFERENT) {
            throw new RestoreDrill.WrongData(new Problem(
                    "the restored keys differ from the cluster's (compared with " + names(differing) + ")",
                    Fix.of("find the member whose data differs", EtcdAwsCommand.DOCTOR)));
        }
        if (result == DrillHashCheck.Result.SAVER_HAS_CHANGED) {
            throw new RestoreDrill.WrongData(new Problem(
                    "the only member, " + names(differing) + ", no longer has the keys that are in this snapshot."
                            + " Its database was probably damaged after the snapshot was saved",
                    Fix.of(
                            "check its disk. To compare the keys, write the snapshot into a file",
                            RestoreRequest.of(new DataName.OfSnapshot(id))
                                    .exportingToExampleFile()
                                    .commandLine())));
        }
        Set<String> causes = new LinkedHashSet<>(failures);
        causes.addAll(obstacles);
        boolean compacted = metCompaction || agreeing.size() < hashes.size();
        if (compacted) {
            causes.add(COMPACTED);
        }
        String text = done + ", but no other member could confirm its keys: " + String.join("; ", causes);
        if (!failures.isEmpty()) {
            throw new IOException(text);
        }
        throw new RestoreDrill.NotCompared(text, compacted ? FOR_NEW_SNAPSHOT : Fix.NONE);
    }

    private List<Member> comparable(KeysHash restored, boolean equal) {
        return hashes.entrySet().stream()
                .filter(it -> restored.isComparableTo(it.getValue())
                        && equal == (it.getValue().hash() == restored.hash()))
                .map(Map.Entry::getKey)
                .toList();
    }

    private static String names(List<Member> members) {
        return members.stream().map(Member::toString).collect(Collectors.joining(", "));
    }
}
