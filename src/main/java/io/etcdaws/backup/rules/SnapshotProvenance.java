package io.etcdaws.backup.rules;

import io.etcdaws.model.Observation;
import io.etcdaws.model.OwnDataAgreement;
import io.etcdaws.model.etcd.MemberId;
import io.etcdaws.model.etcd.SnapshotId;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Which member a snapshot is from, and whether its data can be trusted. All times are the store's.
 *
 * @param member empty if an earlier version has saved it
 * @param agreedAt when the member had last agreed with a majority, as far as its node knew
 * @param suspect whether the member was found to differ, and had not agreed since this snapshot
 * @param confirmation empty if an earlier version has saved it, or if it was refuted
 * @param clusterTag the {@code group.cluster-tag} of its cluster; empty if an earlier version has saved it
 * @param drillFinding what a drill has found against it, as a clause that can follow "because". Its description does not have that
 */
public record SnapshotProvenance(
        Optional<MemberId> member,
        Optional<Instant> agreedAt,
        boolean suspect,
        Optional<SnapshotConfirmation> confirmation,
        Optional<String> clusterTag,
        Optional<String> drillFinding) {
    public static final SnapshotProvenance UNKNOWN =
            new SnapshotProvenance(Optional.empty(), Optional.empty(), false, Optional.empty(), Optional.empty());

    /** Follows "because". */
    public static final String WHY_SUSPECT =
            "the data of the member that saved it was found to differ from that of the majority";

    /** S3 tells its time in whole seconds. */
    private static final Duration INACCURACY = Duration.ofSeconds(2);

    public SnapshotProvenance(
            Optional<MemberId> member,
            Optional<Instant> agreedAt,
            boolean suspect,
            Optional<SnapshotConfirmation> confirmation,
            Optional<String> clusterTag) {
        this(member, agreedAt, suspect, confirmation, clusterTag, Optional.empty());
    }

    /** Of a member that has last agreed at this time, if that is known. */
    public static SnapshotProvenance agreed(Optional<Instant> at) {
        return new SnapshotProvenance(Optional.empty(), at, false, Optional.empty(), Optional.empty());
    }

    /** Of this node's member, for a snapshot that is saved even if it differs. */
    public static SnapshotProvenance of(Observation seen, OwnDataAgreement agreement) {
        return seen.identity().filter(agreement.orNotedIn(seen)::differs).isPresent() ? UNKNOWN.asSuspect() : UNKNOWN;
    }

    public SnapshotProvenance savedBy(MemberId saver) {
        return new SnapshotProvenance(Optional.of(saver), agreedAt, suspect, confirmation, clusterTag);
    }

    public SnapshotProvenance withClusterTag(Optional<String> key) {
        return new SnapshotProvenance(member, agreedAt, suspect, confirmation, key);
    }

    public SnapshotProvenance with(SnapshotConfirmation found) {
        return switch (found) {
            case SnapshotConfirmation.Refuted _ -> asSuspect();
            case SnapshotConfirmation.Confirmed _, SnapshotConfirmation.Unconfirmed _ ->
                new SnapshotProvenance(member, agreedAt, suspect, Optional.of(found), clusterTag);
        };
    }

    public Optional<MemberId> confirmedBy() {
        return confirmation.flatMap(it -> switch (it) {
            case SnapshotConfirmation.Confirmed(MemberId by) -> Optional.of(by);
            case SnapshotConfirmation.Unconfirmed _, SnapshotConfirmation.Refuted _ -> Optional.empty();
        });
    }

    public Optional<String> whyUnconfirmed() {
        return confirmation.flatMap(it -> switch (it) {
            case SnapshotConfirmation.Unconfirmed(String why) -> Optional.of(why);
            case SnapshotConfirmation.Confirmed _, SnapshotConfirmation.Refuted _ -> Optional.empty();
        });
    }

    /** The end of a line about the snapshot; empty if there is no doubt. */
    public String remark() {
        return suspect
                ? ", suspect: " + drillFinding.orElse(WHY_SUSPECT)
                : whyUnconfirmed().map(why -> ", unconfirmed: " + why).orElse("")
                        + drillFinding.map(it -> ", " + it).orElse("");
    }

    /** Whether a member that differs now has saved these changes before it last agreed. Without a time, it never did. */
    public static boolean isTrusted(ChangeFileName saved, Optional<Instant> agreedAt) {
        return agreedAt.filter(saved.at()::isBefore).isPresent();
    }

    /** What a mark says about recorded changes. */
    public static String describeSuspect(ChangeFileName revisions) {
        return "the recorded revisions " + revisions.first() + " to " + revisions.last()
                + " are suspect, because the data of the member that they came from was found to differ from that of the majority";
    }

    /**
     * A snapshot that is suspect already keeps its reason, unless the drill has refuted it, too. No drill refutes a snapshot that a second member has
     * confirmed, because the member that the drill has asked may be the damaged one.
     */
    public SnapshotProvenance after(FailedDrill drill) {
        boolean refuted = drill.refutes() && confirmedBy().isEmpty();
        return suspect && !refuted
                ? this
                : new SnapshotProvenance(
                        member, agreedAt, refuted, confirmation, clusterTag, Optional.of(drill.toString()));
    }

    /** Whether a drill has found other keys in this snapshot itself. */
    public boolean isRefuted() {
        return suspect
                && drillFinding
                        .map(FailedDrill::new)
                        .filter(FailedDrill::refutes)
                        .isPresent();
    }

    /** Of a snapshot that may have the same wrong values as one that a drill has refuted. */
    public SnapshotProvenance suspectLike(SnapshotId refuted) {
        return suspectBecause("no second member has confirmed it, and a drill has found other keys in snapshot "
                + refuted + " of the same member");
    }

    /** Of a snapshot that does not belong to its history, so that no recorded changes must be added to it. */
    public SnapshotProvenance misplaced() {
        return suspectBecause("it was saved after its history had been abandoned");
    }

    private SnapshotProvenance suspectBecause(String why) {
        return new SnapshotProvenance(member, agreedAt, true, confirmation, clusterTag, Optional.of(why));
    }

    public SnapshotProvenance asSuspect() {
        return new SnapshotProvenance(member, agreedAt, true, confirmation, clusterTag);
    }

    /**
     * From when on such a snapshot of a member that differs is suspect.
     *
     * @param remembered when it last agreed. A process that has just started does not know that, but the snapshots do. It is too late if
     *     the store's clock has jumped since, so it does not clear a snapshot that nobody has confirmed. Neither does the time in a suspect snapshot
     */
    public Instant suspectFrom(Optional<Instant> remembered, List<SnapshotProvenance> ofItsSnapshots) {
        Optional<Instant> confirmed = whyUnconfirmed().isEmpty() ? remembered : Optional.empty();
        Stream<Instant> stored = ofItsSnapshots.stream()
                .filter(it -> whyUnconfirmed().isEmpty() || !it.suspect)
                .flatMap(it -> it.agreedAt.stream());
        return Stream.concat(confirmed.stream(), stored)
                .max(Instant::compareTo)
                .map(last -> last.minus(INACCURACY))
                .orElse(Instant.MIN);
    }
}
