package io.etcdaws.backup.restore.rules;

import io.etcdaws.backup.rules.ChangeFileName;
import io.etcdaws.backup.rules.DataStateVersion;
import io.etcdaws.model.ClusterTag;
import io.etcdaws.model.advice.Fix;
import io.etcdaws.model.advice.Problem;
import io.etcdaws.model.check.SafetyCheckResult;
import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.model.etcd.HostAddress;
import io.etcdaws.model.etcd.LogPosition;
import io.etcdaws.model.etcd.SnapshotId;
import io.etcdaws.model.tag.BackupLocationsTag;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Stream;

/** An entry of a {@link RestoreInventory} is data that exists, or a fact that affects the choice of data. */
public sealed interface InventoryEntry
        permits RestoreCandidate,
                InventoryEntry.LostFilesCheck,
                InventoryEntry.Continuation,
                InventoryEntry.Flaw,
                InventoryEntry.Distrust,
                InventoryEntry.Hidden,
                InventoryEntry.Unexamined,
                InventoryEntry.StoreFault,
                InventoryEntry.Skipped,
                InventoryEntry.LogTail,
                InventoryEntry.BrokenLog,
                InventoryEntry.Beside,
                InventoryEntry.OtherLocation,
                InventoryEntry.Recorded,
                InventoryEntry.Reached,
                InventoryEntry.Outsider,
                InventoryEntry.Terminated {

    /**
     * Says how far the recorded changes lead from a snapshot.
     *
     * @param revision the last revision that the changes reach, or the snapshot's revision if no change follows it
     * @param stop why they end there, although later changes were made
     * @param losesRecorded whether those later changes were recorded, so that they may still be found or repaired
     * @param suspect the marks that declare some of these revisions suspect
     */
    record Continuation(
            RestoreCandidate snapshot,
            long revision,
            Optional<Instant> at,
            Optional<String> stop,
            boolean losesRecorded,
            List<ChangeFileName> suspect)
            implements InventoryEntry {
        /** Returns the snapshot with all changes, and with those before the first suspect one. A replay that adds nothing is left out. */
        Stream<RestoreCandidate> replays() {
            return Stream.concat(
                            Stream.of(snapshot.withChanges(revision, at)),
                            suspect.stream().limit(1).map(it -> snapshot.withChanges(it.first() - 1, Optional.empty())))
                    .filter(it -> it.version().revision() > snapshot.version().revision());
        }
    }

    /** The candidate of this name cannot be used. If it is a snapshot, neither can a replay that begins with it. */
    record Flaw(String name, Kind kind, Problem why) implements InventoryEntry {
        public enum Kind {
            /** The snapshot has a description, but no data. In a copy of a backup, the data can arrive hours later. */
            MISSING,
            /** The data is damaged. Other data with the same revision can replace it. */
            DAMAGED,
            /** The check of a database on this node could not run. Only its revision is known. */
            UNCHECKED,
            /** Fetching or using the data has failed. The cause may be this machine or the store, so no other data is tried. */
            FAILED
        }
    }

    /** The data of this name may have wrong values. {@code why} is a clause that can follow "because". The remedy names other data. */
    record Distrust(String name, Cause cause, String why, Fix remedy) implements InventoryEntry {
        public enum Cause {
            /** A node has the data, and it differed from that of a majority. It is only used if it is named. */
            MEMBER_DIFFERS,
            /** A drill has found other keys in the snapshot. */
            REFUTED_BY_DRILL,
            /** A drill has found something else against the snapshot. */
            FAILED_DRILL,
            /** The keys after a replay, or those of a node, do not match the recorded hash. */
            OTHER_KEYS
        }

        private Distrust(String name, Cause cause, String why) {
            this(name, cause, why, Fix.NONE);
        }

        public static Distrust memberDiffers(String name) {
            return new Distrust(name, Cause.MEMBER_DIFFERS, "it was found to differ from that of the majority");
        }

        public static Distrust otherKeys(String name) {
            return new Distrust(
                    name,
                    Cause.OTHER_KEYS,
                    "after the replay, the keys differ from the recorded hash. The snapshot, or the member that recorded, had wrong data");
        }

        public static Distrust otherKeysOnNode(RestoreCandidate data, Fix remedy) {
            return new Distrust(
                    data.name(),
                    Cause.OTHER_KEYS,
                    data + " may have wrong values: its keys differ from the recorded hash",
                    remedy);
        }

        public static Distrust ofDrill(String name, String why, boolean refutes) {
            return new Distrust(name, refutes ? Cause.REFUTED_BY_DRILL : Cause.FAILED_DRILL, why);
        }
    }

    /**
     * Stands for a snapshot of which only the name is known, or for all snapshots of a cluster that cannot be listed.
     *
     * @param why the reason, as the rest of a sentence that begins with "etcd-aws"
     * @param isError whether a file is there, but cannot be read
     * @param dataUrl the URL of the snapshot's data file, if it has one
     */
    record Hidden(ClusterId cluster, Optional<SnapshotId> id, String why, boolean isError, Optional<String> dataUrl)
            implements InventoryEntry {
        boolean mayBeLaterThan(DataStateVersion data, Optional<ClusterTag> tag) {
            return id.map(it -> data.mayBeOlderThan(it, tag)).orElseGet(() -> data.mayBeOlderThan(cluster, tag));
        }
    }

    /**
     * A place that may hold any data could not be examined, such as a bucket that does not answer. {@code why} is the rest of a sentence that begins
     * with "etcd-aws".
     */
    record Unexamined(String why) implements InventoryEntry {}

    /** Holds the result of searching the bucket's versions for files that were deleted or overwritten. */
    record LostFilesCheck(SafetyCheckResult<LostBackupFiles> result) implements InventoryEntry {}

    /** The store has failed to deliver some of its files, so a later command may find better data. Other entries say what is missing. */
    record StoreFault() implements InventoryEntry {}

    /** The group's tag names a backup in another place than this node's {@code snapshot.location}. {@code url} is that of the backup, if it is known. */
    record OtherLocation(BackupLocationsTag.Entry entry, Optional<String> url) implements InventoryEntry {}

    /**
     * The log of a database on this node has later requests, which a restore of that database applies. They do not raise its rank above data with a
     * later revision: a leader that was cut off can have requests that the cluster never accepted.
     */
    record LogTail(RestoreCandidate database, long mostRevisions, LogPosition last) implements InventoryEntry {}

    /** The log of a database on this node is missing, cut off or damaged, so any number of acknowledged writes may follow what can be read. */
    record BrokenLog(RestoreCandidate database) implements InventoryEntry {}

    /** Something lies beside the file that the operator has named, and shows that a restore of that file may lack later writes. */
    record Beside(What what, String detail) implements InventoryEntry {
        public enum What {
            /** The log in this directory is cut off, damaged or packed. Its requests up to that place are applied. */
            BROKEN_LOG,
            /** The log in this directory is not applied, because it is from another cluster. */
            FOREIGN_LOG,
            /** The log in this directory is not applied, because the database has another name, such as {@code db.gz}. */
            LOG_OF_PACKED_FILE,
            /** The log names this cluster, whose backup may have gone further. */
            LOG_OF_CLUSTER,
            /** Gardener's delta snapshots lead to this revision. */
            GARDENER_DELTAS
        }
    }

    /** Some data was skipped because it cannot be used, but it hides no newer data. */
    record Skipped(String why) implements InventoryEntry {}

    /** The recorded changes show that a cluster has had this revision. */
    record Recorded(DataStateVersion version) implements InventoryEntry {}

    /** The store shows that a cluster has had this revision, although it may have no data of it. */
    record Reached(DataStateVersion version, Proof proof) implements InventoryEntry {
        /** A cluster that serves gives a sign of life every ten seconds. */
        private static final Duration FRESH = Duration.ofMinutes(1);

        public enum Proof {
            /** A file with the changes up to this revision was written, and is gone. */
            MISSING_FILE,

            /** An earlier release has saved this revision in the history before, which it does not know to be abandoned. */
            MISPLACED_FILE,
            SIGN_OF_LIFE,
            /** The sign of life is so young that its cluster may still serve, and save these changes in a moment. */
            FRESH_SIGN_OF_LIFE
        }

        /** Returns the entry for the last sign of life of a cluster. */
        public static Reached bySignOfLife(DataStateVersion sign, Instant now) {
            return new Reached(
                    sign, sign.at().plus(FRESH).isAfter(now) ? Proof.FRESH_SIGN_OF_LIFE : Proof.SIGN_OF_LIFE);
        }

        /** Returns the fact as a sentence that begins in lower case. */
        public String describe() {
            String revision = "revision " + version.revision() + " of cluster "
                    + version.cluster().orElseThrow() + " at " + version.at().truncatedTo(ChronoUnit.SECONDS);
            return switch (proof) {
                case MISSING_FILE -> "the newest files of the backup are lost: they led to " + revision;
                case MISPLACED_FILE ->
                    "an earlier release has saved " + revision
                            + " in an abandoned history, where only a snapshot can be restored by its id";
                case SIGN_OF_LIFE, FRESH_SIGN_OF_LIFE ->
                    "the newest files of the backup are lost, or were not saved: a sign of life shows " + revision;
            };
        }
    }

    /** A member exists at an address that AWS does not list in the group. {@code revision} is empty if the member reports none. */
    record Outsider(ClusterId cluster, HostAddress address, OptionalLong revision) implements InventoryEntry {}

    /** EC2 reports so many instances of a cluster's members as terminated that it can never have a quorum again. */
    record Terminated(ClusterId cluster) implements InventoryEntry {}
}
