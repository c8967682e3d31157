package io.etcdaws.backup.restore.rules.stages;

import io.etcdaws.backup.restore.rules.MachineBoot;
import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.model.tag.ReplaceableRevisionLimit;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/**
 * Records what a restore on this node has set out to do. The record is on the disk before each step that it names.
 *
 * @param cluster the id of the restored cluster
 * @param checksum the checksum of the prepared database, or empty if an earlier version has prepared it or the record was lost
 * @param request the requested data, or empty if the record was lost, and rebuilt from the group's tag
 * @param ownLimit the newest data that this node may give up. It applies only here, so the tag does not have it
 * @param newest the state that the prepared data has its leases and users from, if the etcd of this node goes on from it
 * @param kept the name of the directory that the old data gets, or has got
 */
public record RestoreRecord(
        ClusterId cluster,
        Optional<Long> checksum,
        Optional<RestoreRequestIdentity> request,
        boolean goesBack,
        Optional<ReplaceableRevisionLimit> ownLimit,
        Optional<NewestState> newest,
        Optional<String> kept,
        Stage stage) {

    /** Names a cluster, and a revision of it. With {@code givesOnlyUsers}, the prepared data has the leases of another cluster. */
    public record NewestState(ClusterId cluster, long revision, boolean givesOnlyUsers) {}

    /** Names the step that the restore is taking. */
    public sealed interface Stage {}

    /** The group is tagged, and all nodes set their data aside. */
    public record Claiming() implements Stage {}

    /** The restored data is put in place, and etcd starts with it. */
    public record Placing(Instant at, Optional<MachineBoot> boot) implements Stage {
        /** Returns the time since this stage began, corrected for steps of the wall clock. */
        public Duration age(Instant now, Optional<MachineBoot> present) {
            Duration step =
                    boot.flatMap(then -> present.map(it -> it.stepSince(then))).orElse(Duration.ZERO);
            return Duration.between(at, now).minus(step);
        }
    }

    /** The tag gets the old cluster back, if that is known, and this node gets its old data back. */
    public record Cancelling(Optional<ClusterId> old) implements Stage {}

    public RestoreRecord at(Stage next) {
        return new RestoreRecord(cluster, checksum, request, goesBack, ownLimit, newest, kept, next);
    }

    public RestoreRecord withChecksum(long other) {
        return new RestoreRecord(cluster, Optional.of(other), request, goesBack, ownLimit, newest, kept, stage);
    }

    public RestoreRecord keeping(String name) {
        return new RestoreRecord(cluster, checksum, request, goesBack, ownLimit, newest, Optional.of(name), stage);
    }
}
