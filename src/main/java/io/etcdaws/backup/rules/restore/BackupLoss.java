package io.etcdaws.backup.rules.restore;

import io.etcdaws.backup.rules.DataVersion;
import io.etcdaws.model.CheckResult;
import io.etcdaws.model.advice.Fix;
import io.etcdaws.model.advice.Problem;
import io.etcdaws.model.etcd.SnapshotId;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * What a backup has lost, as the versions of its bucket show it.
 *
 * @param before the backup when the losses began. It has all older moments
 * @param furthest the backup when it led furthest. The recording may have gone on while older files were deleted
 * @param left how far its intact files lead now
 * @param newestLost the newest snapshot, or the last change after it, if that is lost
 * @param newest the same, whether it is lost or not
 */
public record BackupLoss(
        String group,
        State before,
        State furthest,
        Optional<DataVersion> left,
        Optional<DataVersion> newestLost,
        Optional<DataVersion> newest) {

    /** The purpose of a command with {@code --as-of}. */
    public static final String TO_READ = "To read the backup as it was before";

    /** The cause follows. */
    public static final String CANNOT_CHECK = "Cannot check whether newer files of the backup were deleted: ";

    /** How far the backup led as of a time. */
    public record State(Instant time, Optional<DataVersion> reach) {
        /** Of those that lead equally far, the earliest. */
        public static Optional<State> furthest(List<State> states) {
            return states.stream()
                    .sorted(Comparator.comparing(State::time))
                    .reduce((earlier, later) -> isNewer(later.reach, earlier.reach) ? later : earlier);
        }
    }

    /** Empty unless the search has found a loss. */
    public static Optional<BackupLoss> foundBy(CheckResult<BackupLoss> search) {
        return search instanceof CheckResult.Failed<BackupLoss> lost ? Optional.of(lost.finding()) : Optional.empty();
    }

    /** When the losses began. */
    public Instant since() {
        return before.time();
    }

    /** The time for {@code --as-of} that gives the data of a command. */
    public Instant asOfFor(RestoreCall call, boolean wantsLatest) {
        boolean needsLater = wantsLatest || before.reach().stream().allMatch(it -> isAfter(call, it));
        return needsLater && hasGrown() ? furthest.time() : since();
    }

    /** A time needs evidence from after it, so the time of the last change counts as later. */
    private static boolean isAfter(RestoreCall call, DataVersion reach) {
        Moment moment = call.until();
        return moment.time()
                .or(() -> SnapshotId.parse(call.source()).map(SnapshotId::at))
                .map(time -> !time.isBefore(reach.at()))
                .orElseGet(() -> moment.isBeyond(reach.revision())
                        && moment.cluster().stream().allMatch(reach::isOf));
    }

    private boolean hasGrown() {
        return isNewer(furthest.reach(), before.reach());
    }

    /** Whether the lost files have later changes than some data. */
    public boolean isBeyond(DataVersion data) {
        return isNewer(newestLost, Optional.of(data));
    }

    /** Whether the backup as it was gives later data than the best other one, or else than the present backup. */
    public boolean wasBetterThan(Optional<DataVersion> best) {
        return isNewer(furthest.reach(), best.or(() -> left));
    }

    /**
     * Adds the loss to a refusal. It advises the backup as it was, unless that gives less than the refusal has offered.
     *
     * @param wantsLatest whether the command asks for the end of the backup
     */
    public Problem addedTo(Problem refusal, Optional<DataVersion> offered, RestoreCall call, boolean wantsLatest) {
        Problem both = refusal.and(toString());
        RestoreCall earlier = Terms.unattended(call).again().readingAsOf(Optional.of(asOfFor(call, wantsLatest)));
        return !wantsLatest || wasBetterThan(offered)
                ? new Problem(both.wording(), Fix.of("read the backup as it was before", earlier))
                : both;
    }

    private static boolean isNewer(Optional<DataVersion> one, Optional<DataVersion> other) {
        return one.filter(it -> other.stream().allMatch(known -> it.isNewerThan(known, Optional.empty())))
                .isPresent();
    }

    @Override
    public String toString() {
        return "Files of " + group + " were deleted or overwritten from " + since() + " on"
                + before.reach()
                        .map(it -> ". Until then, the backup led to revision " + it.revision())
                        .orElse("")
                + (hasGrown()
                        ? ". As of " + furthest.time() + ", it leads to revision "
                                + furthest.reach().orElseThrow().revision() + ", but lacks older files"
                        : "")
                + (isNewer(newest, furthest.reach())
                        ? ". It has recorded later writes, which --as-of does not read. To keep them, put the lost versions back"
                        : "");
    }
}
