package io.etcdaws.backup.snapshot;

import io.etcdaws.backup.rules.SnapshotConfirmation;
import io.etcdaws.membership.compare.MemberHashComparer;
import io.etcdaws.model.Observation;
import io.etcdaws.model.ObservationText;
import io.etcdaws.model.ObservedCluster;
import io.etcdaws.platform.etcd.MemberSnapshot;
import io.etcdaws.platform.os.Threads;
import java.time.Duration;

/** Gets the {@link SnapshotConfirmation} of a snapshot that was read to its end. It blocks, and does not fail if members give no answer. */
public interface SnapshotConfirmer {
    SnapshotConfirmation confirm(MemberSnapshot snapshot);

    /** Asks the members that serve. The observation may be old, so the snapshot says who is a member. */
    static SnapshotConfirmer asking(MemberHashComparer comparer, Observation seen) {
        return snapshot -> ObservedCluster.toBackUp(seen)
                .map(ObservedCluster::view)
                .filter(view -> view.id().equals(snapshot.cluster()))
                .flatMap(view -> comparer.withPresentMembers(seen, view, snapshot.members(), snapshot.from()))
                .map(comparison -> SnapshotConfirmation.of(snapshot.from(), snapshot.revision(), comparison))
                .orElse(SnapshotConfirmation.ALONE);
    }

    /** The same for a node that may end soon. Its snapshot does not count while it waits for an answer. */
    default SnapshotConfirmer within(Duration limit) {
        return snapshot -> {
            Threads.Task<SnapshotConfirmation> asking = Threads.start("confirm-snapshot", () -> confirm(snapshot));
            if (Threads.endsWithin(asking.result(), limit)) {
                return Threads.await(asking.result());
            }
            asking.cancel();
            return new SnapshotConfirmation.Unconfirmed(
                    "the members gave no hashes within " + ObservationText.duration(limit));
        };
    }
}
