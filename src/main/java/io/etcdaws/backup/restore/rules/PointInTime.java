package io.etcdaws.backup.restore.rules;

import io.etcdaws.backup.rules.DataStateVersion;
import io.etcdaws.backup.rules.TimeProof;
import io.etcdaws.model.etcd.ClusterId;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Names the point in a cluster's history that an operator asks for: a time, a revision, or neither for the latest data. A time selects data only
 * after {@code RevisionAtTimeRules} has found its revision.
 *
 * @param cluster the cluster that served at the time, or that the operator has named with the revision
 * @param later the snapshots that were saved after the time. One with the same revision may have other users
 * @param proof what proves the revision of the time. It is empty if the revision is only that of the last snapshot before the time
 */
public record PointInTime(
        Optional<Instant> time,
        OptionalLong revision,
        Optional<ClusterId> cluster,
        Set<DataStateVersion> later,
        Optional<TimeProof> proof) {

    public static final PointInTime LATEST = new PointInTime(Optional.empty(), OptionalLong.empty());

    public PointInTime(Optional<Instant> time, OptionalLong revision) {
        this(time, revision, Optional.empty(), Set.of(), Optional.empty());
    }

    public static PointInTime at(Instant time) {
        return new PointInTime(Optional.of(time), OptionalLong.empty());
    }

    public static PointInTime atRevision(long revision) {
        return new PointInTime(Optional.empty(), OptionalLong.of(revision));
    }

    public static PointInTime atRevision(long revision, ClusterId cluster) {
        return new PointInTime(
                Optional.empty(), OptionalLong.of(revision), Optional.of(cluster), Set.of(), Optional.empty());
    }

    /** Returns the moment of a cluster's last data. No command-line option can name this moment. */
    public static PointInTime endOf(ClusterId cluster) {
        return new PointInTime(
                Optional.empty(), OptionalLong.empty(), Optional.of(cluster), Set.of(), Optional.empty());
    }

    /** Returns the moment that advice uses for the data. It names the cluster, because another cluster with the same revision may appear later. */
    public static PointInTime of(DataStateVersion data) {
        return new PointInTime(
                Optional.empty(), OptionalLong.of(data.revision()), data.cluster(), Set.of(), Optional.empty());
    }

    public static PointInTime proven(TimeProof proof, ClusterId cluster, Set<DataStateVersion> later) {
        return new PointInTime(
                Optional.of(proof.time()),
                OptionalLong.of(proof.revision()),
                Optional.of(cluster),
                later,
                Optional.of(proof));
    }

    /** Returns false if the last snapshot before the time stands in for the time itself. */
    public boolean exact() {
        return time.isEmpty() || revision.isEmpty() || proof.isPresent();
    }

    /** Returns the plan's warning if the last snapshot before the time stands in for the time itself, or empty otherwise. */
    public Optional<String> warning() {
        if (exact()) {
            return Optional.empty();
        }
        return time.map(it -> "its cluster has no recorded changes, so this is the last snapshot before " + it
                + ". It lacks the writes between the two");
    }

    public boolean isLatest() {
        return equals(LATEST);
    }

    /** Returns whether this moment is a revision without a cluster, so that it may mean any cluster. */
    public boolean leavesClusterOpen() {
        return revision.isPresent() && cluster.isEmpty();
    }

    /** Returns whether a revision is at or before this moment. */
    public boolean includes(long other) {
        if (time.isPresent() && revision.isEmpty()) {
            throw new IllegalStateException("the revision of " + time.get() + " is not proven");
        }
        return other <= revision.orElse(Long.MAX_VALUE);
    }

    /** Returns whether this moment's revision is higher than {@code reached}. */
    public boolean isBeyond(long reached) {
        return reached < revision.orElse(0);
    }

    boolean includes(DataStateVersion data) {
        return includesKeysOf(data) && !later.contains(data);
    }

    /** Returns whether the data is at or before this moment. A replay counts even if it ends with the same revision and time as a later snapshot. */
    boolean includes(RestoreCandidate data) {
        return data.kind() == RestoreCandidate.Kind.CHANGES ? includesKeysOf(data.version()) : includes(data.version());
    }

    private boolean includesKeysOf(DataStateVersion data) {
        return (time.isEmpty() || revision.isPresent())
                && includes(data.revision())
                && cluster.stream().allMatch(data::isOf);
    }

    /** Returns this moment as a command-line option with a leading space, or an empty string for the latest data. */
    public String asOption() {
        return words().stream().map(word -> " " + word).collect(Collectors.joining());
    }

    /** Returns the command-line option and its value, or an empty list for the latest data. */
    public List<String> words() {
        if (time.isPresent()) {
            return List.of("--at", time.get().toString());
        }
        return revision.isEmpty()
                ? List.of()
                : List.of(
                        "--revision",
                        revision.getAsLong() + cluster.map(it -> "@" + it).orElse(""));
    }
}
