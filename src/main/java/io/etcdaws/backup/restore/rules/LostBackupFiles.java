package io.etcdaws.backup.restore.rules;

import io.etcdaws.backup.rules.DataStateVersion;
import io.etcdaws.model.advice.Fix;
import io.etcdaws.model.advice.Problem;
import io.etcdaws.model.check.SafetyCheckResult;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Describes the files that a backup has lost, as the object versions of its bucket show them.
 *
 * @param before the backup when the losses began, which still has all older moments
 * @param furthest the backup when it reached its newest data. The recording may have continued while older files were deleted
 * @param left the newest data that the intact files reach now
 * @param newestLost the newest snapshot, or the last change after it, if that file is lost
 * @param newest the newest snapshot, or the last change after it, whether it is lost or not
 */
public record LostBackupFiles(
        String group,
        State before,
        State furthest,
        Optional<DataStateVersion> left,
        Optional<DataStateVersion> newestLost,
        Optional<DataStateVersion> newest) {

    /** This text introduces the advice to run a command with {@code --as-of}. */
    public static final String TO_READ = "To read the backup as it was before";

    /** This text begins the message about a failed search for lost files. The caller appends the cause. */
    public static final String CANNOT_CHECK = "Cannot check whether newer files of the backup were deleted: ";

    /** Holds the newest data that the backup reached as of a time. */
    public record State(Instant time, Optional<DataStateVersion> reach) {
        /** Returns the state that reaches the newest data. If several reach equally far, the earliest one wins. */
        public static Optional<State> furthest(List<State> states) {
            return states.stream()
                    .sorted(Comparator.comparing(State::time))
                    .reduce((earlier, later) -> isNewer(later.reach, earlier.reach) ? later : earlier);
        }
    }

    /** Returns the loss that the search has found, or empty if it found none or could not run. */
    public static Optional<LostBackupFiles> foundBy(SafetyCheckResult<LostBackupFiles> search) {
        return switch (search) {
            case SafetyCheckResult.Failed(LostBackupFiles lost) -> Optional.of(lost);
            case SafetyCheckResult.Passed(), SafetyCheckResult.CouldNotRun(var _) -> Optional.empty();
        };
    }

    /** Returns the time when the losses began. */
    public Instant since() {
        return before.time();
    }

    /** Returns the time for {@code --as-of} at which the backup has the data that a command asks for. */
    public Instant asOfFor(RestoreRequest request, boolean wantsLatest) {
        boolean needsLater = wantsLatest || before.reach().stream().allMatch(it -> isAfter(request, it));
        return needsLater && hasGrown() ? furthest.time() : since();
    }

    /**
     * Returns whether the command asks for data after {@code reach}. The time of {@code reach} itself counts as later, because a time needs evidence
     * from after it.
     */
    private static boolean isAfter(RestoreRequest request, DataStateVersion reach) {
        PointInTime point = request.until();
        return point.time()
                .or(() -> request.source() instanceof DataName.OfSnapshot it
                        ? Optional.of(it.id().at())
                        : Optional.empty())
                .map(time -> !time.isBefore(reach.at()))
                .orElseGet(() -> point.isBeyond(reach.revision())
                        && point.cluster().stream().allMatch(reach::isOf));
    }

    private boolean hasGrown() {
        return isNewer(furthest.reach(), before.reach());
    }

    /** Returns whether the lost files have later changes than the given data. */
    public boolean isBeyond(DataStateVersion data) {
        return isNewer(newestLost, Optional.of(data));
    }

    /** Returns whether the backup once reached later data than {@code best}, or than the present backup if {@code best} is empty. */
    public boolean wasBetterThan(Optional<DataStateVersion> best) {
        return isNewer(furthest.reach(), best.or(() -> left));
    }

    /**
     * Adds the loss to a refusal. It advises the backup as it was, unless that gives less than the refusal has offered.
     *
     * @param wantsLatest whether the command asks for the end of the backup
     */
    public Problem addedTo(
            Problem refusal, Optional<DataStateVersion> offered, RestoreRequest request, boolean wantsLatest) {
        Problem both = refusal.and(toString());
        RestoreRequest earlier =
                RestoreConsent.unattended(request).again().readingAsOf(Optional.of(asOfFor(request, wantsLatest)));
        return !wantsLatest || wasBetterThan(offered)
                ? new Problem(both.wording(), Fix.of("read the backup as it was before", earlier.commandLine()))
                : both;
    }

    private static boolean isNewer(Optional<DataStateVersion> one, Optional<DataStateVersion> other) {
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
