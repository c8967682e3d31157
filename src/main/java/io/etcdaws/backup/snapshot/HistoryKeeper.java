package io.etcdaws.backup.snapshot;

import io.etcdaws.backup.rules.BackupHistories;
import io.etcdaws.backup.rules.ChangeFileName;
import io.etcdaws.model.ClusterView;
import io.etcdaws.model.Observation;
import io.etcdaws.model.ObservedCluster;
import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.model.etcd.HostAddress;
import io.etcdaws.model.etcd.SnapshotId;
import io.etcdaws.platform.etcd.EtcdException;
import io.etcdaws.platform.etcd.KeysHash;
import io.etcdaws.platform.etcd.client.ChangeSource;
import io.etcdaws.platform.files.FileErrors;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Begins a new history when a cluster no longer has the writes of its backup. See {@link BackupHistories}. Its methods block.
 *
 * @param members gives the member at an address
 */
public record HistoryKeeper(
        SnapshotRepository snapshots, Observation seen, Function<HostAddress, ChangeSource> members) {
    private static final Logger log = LoggerFactory.getLogger(HistoryKeeper.class);

    /** Calls {@link #beginIfBehind} before a snapshot is saved. A failure is only logged, because the snapshot may be the last copy of the data. */
    public BackupHistories checkBeforeSnapshot() {
        try {
            return beginIfBehind();
        } catch (IOException e) {
            log.debug("cannot tell whether the cluster is behind its backup: {}", FileErrors.describe(e));
            return BackupHistories.NONE;
        }
    }

    /** Begins a new history if the cluster has a quorum, and is behind its backup. Returns the histories afterwards. */
    public BackupHistories beginIfBehind() throws IOException {
        SnapshotRepository.Listing listing = snapshots.listUnmarked();
        Optional<ClusterView> view = view();
        Optional<Long> own = view.flatMap(it -> confirmedBy(own(), it.id()));
        if (own.isEmpty()) {
            return listing.histories();
        }
        ClusterId cluster = view.get().id();
        ClusterId history = listing.histories().presentOf(cluster);
        long saved = highestRevision(history, listing.of(history), own.get());
        // The cluster may have made these revisions since the first read.
        if (saved <= own.get()
                || !BackupHistories.isBehind(
                        saved,
                        confirmedByVoters(view.get()),
                        view.get().voters().size())) {
            return listing.histories();
        }
        abandon(
                history,
                "cluster " + cluster + " is at revision " + own.get() + ", but its backup has revision " + saved);
        return snapshots.histories();
    }

    private List<Long> confirmedByVoters(ClusterView view) {
        return voters(view).stream()
                .flatMap(voter -> confirmedBy(members.apply(voter), view.id()).stream())
                .toList();
    }

    /**
     * Begins a new history, because this node's member has other changes in a revision than the backup. Returns false if no majority is known to
     * have that member's keys. The member may then be damaged.
     */
    public boolean beginIfMostDiffer(ClusterId history, long revision) throws IOException {
        Optional<ClusterView> view = view();
        if (view.isEmpty() || !mostAgree(view.get(), revision)) {
            return false;
        }
        abandon(
                history,
                "cluster " + view.get().id() + " has other changes in revision " + revision + " than its backup");
        return true;
    }

    private boolean mostAgree(ClusterView view, long revision) {
        if (view.voters().size() == 1) {
            return true;
        }
        Optional<KeysHash> own = hashOf(own(), revision);
        return own.isPresent()
                && voters(view).stream()
                                .flatMap(voter -> hashOf(members.apply(voter), revision).stream())
                                .filter(it -> it.isComparableTo(own.get())
                                        && it.hash() == own.get().hash())
                                .count()
                        >= ClusterView.quorumOf(view.voters().size());
    }

    /** Reads all descriptions, because the newest snapshot may be from after the loss. */
    private long highestRevision(ClusterId history, List<SnapshotId> ids, long ofCluster) throws IOException {
        AtomicLong highest = new AtomicLong(snapshots
                .changesOf(history)
                .lastAfter(ofCluster, _ -> true)
                .map(ChangeFileName::last)
                .orElse(0L));
        snapshots.visitReadable(ids, it -> highest.accumulateAndGet(it.isSuspect() ? 0 : it.revision(), Math::max));
        return highest.get();
    }

    private void abandon(ClusterId history, String finding) throws IOException {
        if (!snapshots.histories().isAbandoned(history)) {
            snapshots.abandon(history, finding);
            log.warn(
                    "{}. So it has lost writes, for example because a volume was rolled back. The backup goes on in the new history {}."
                            + " The lost writes stay in history {}",
                    finding,
                    BackupHistories.successorOf(history),
                    history);
        }
    }

    private Optional<ClusterView> view() {
        return ObservedCluster.toBackUp(seen).map(ObservedCluster::view);
    }

    private ChangeSource own() {
        return members.apply(seen.self().address());
    }

    private List<HostAddress> voters(ClusterView view) {
        return view.voters().stream()
                .flatMap(voter -> seen.addressOf(voter, view.id()).stream())
                .toList();
    }

    private static Optional<Long> confirmedBy(ChangeSource member, ClusterId cluster) {
        return answer(member::confirmed)
                .filter(it -> it.cluster().equals(cluster))
                .map(ChangeSource.Confirmed::revision);
    }

    private static Optional<KeysHash> hashOf(ChangeSource member, long revision) {
        return answer(() -> EtcdException.await(member.hash(revision)));
    }

    private static <T> Optional<T> answer(Supplier<T> request) {
        try {
            return Optional.of(request.get());
        } catch (EtcdException _) {
            return Optional.empty(); // A member that does not answer proves nothing.
        }
    }
}
