package io.etcdaws.backup.rules.restore;

import io.etcdaws.backup.rules.DataVersion;
import io.etcdaws.model.etcd.ClusterId;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The point in a cluster's history that an operator asks for: a time, a revision, or neither for the end. A time selects data only after
 * {@code MomentProof} has found its revision.
 *
 * @param cluster the one that served at the time, or that the operator has named with the revision
 * @param later the snapshots that were saved after the time. One with the same revision may have other users
 * @param exact false if the revision is only that of the last snapshot before the time
 */
public record Moment(
        Optional<Instant> time,
        OptionalLong revision,
        Optional<ClusterId> cluster,
        Set<DataVersion> later,
        boolean exact) {

    public static final Moment LATEST = new Moment(Optional.empty(), OptionalLong.empty());

    public Moment(Optional<Instant> time, OptionalLong revision) {
        this(time, revision, Optional.empty(), Set.of(), true);
    }

    public static Moment at(Instant time) {
        return new Moment(Optional.of(time), OptionalLong.empty());
    }

    public static Moment atRevision(long revision) {
        return new Moment(Optional.empty(), OptionalLong.of(revision));
    }

    public static Moment atRevision(long revision, ClusterId cluster) {
        return new Moment(Optional.empty(), OptionalLong.of(revision), Optional.of(cluster), Set.of(), true);
    }

    /** The last data of a cluster. No option names it. */
    public static Moment endOf(ClusterId cluster) {
        return new Moment(Optional.empty(), OptionalLong.empty(), Optional.of(cluster), Set.of(), true);
    }

    /** The moment to advise for some data. It names the cluster, because another one with the same revision may appear later. */
    public static Moment of(DataVersion data) {
        return new Moment(Optional.empty(), OptionalLong.of(data.revision()), data.cluster(), Set.of(), true);
    }

    public static Moment proven(Instant time, ClusterId cluster, long revision, Set<DataVersion> later) {
        return new Moment(Optional.of(time), OptionalLong.of(revision), Optional.of(cluster), later, true);
    }

    /** What the plan must say if the data is not that of the time itself. */
    public Optional<String> warning() {
        return time.filter(any -> !exact)
                .map(it -> "its cluster has no recorded changes, so this is the last snapshot before " + it
                        + ". It lacks the writes between the two");
    }

    public boolean isLatest() {
        return equals(LATEST);
    }

    /** Whether it is a revision that any cluster may have. */
    public boolean leavesClusterOpen() {
        return revision.isPresent() && cluster.isEmpty();
    }

    /** Whether a revision belongs to the state of this moment. */
    public boolean includes(long other) {
        if (time.isPresent() && revision.isEmpty()) {
            throw new IllegalStateException("the revision of " + time.get() + " is not proven");
        }
        return other <= revision.orElse(Long.MAX_VALUE);
    }

    /** Whether changes that end at this revision fall short of it. */
    public boolean isBeyond(long reached) {
        return reached < revision.orElse(0);
    }

    boolean includes(DataVersion data) {
        return includesKeysOf(data) && !later.contains(data);
    }

    /** A replay may end with the same revision and time as a later snapshot. */
    boolean includes(Candidate data) {
        return data.kind() == Candidate.Kind.CHANGES ? includesKeysOf(data.version()) : includes(data.version());
    }

    private boolean includesKeysOf(DataVersion data) {
        return (time.isEmpty() || revision.isPresent())
                && includes(data.revision())
                && cluster.stream().allMatch(data::isOf);
    }

    /** As the operator types it, after a space; empty for the latest. */
    public String asOption() {
        return words().stream().map(word -> " " + word).collect(Collectors.joining());
    }

    /** The option and its value. */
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
