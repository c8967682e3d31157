package io.etcdaws.backup.rules.restore;

import io.etcdaws.backup.rules.DataVersion;
import io.etcdaws.model.advice.Fix;
import io.etcdaws.model.advice.Problem;
import java.time.Instant;
import java.util.Optional;

/**
 * What a backup has lost, as the versions of its bucket show it.
 *
 * @param since when the losses began
 * @param before how far the backup led until then
 * @param left how far its intact files lead now
 * @param newestLost the newest snapshot, or the last change after it, if that is lost
 * @param newest the same, whether it is lost or not
 */
public record BackupLoss(
        String group,
        Instant since,
        Optional<DataVersion> before,
        Optional<DataVersion> left,
        Optional<DataVersion> newestLost,
        Optional<DataVersion> newest)
        implements Finding {

    /** The purpose of a command with {@code --as-of}. */
    public static final String TO_READ = "To read the backup as it was before";

    /** Whether the lost files have later changes than some data. */
    public boolean isBeyond(DataVersion data) {
        return isNewer(newestLost, Optional.of(data));
    }

    /** Whether the backup as it was gives later data than the best other one, or else than the present backup. */
    public boolean wasBetterThan(Optional<DataVersion> best) {
        return isNewer(before, best.or(() -> left));
    }

    /**
     * Adds the loss to a refusal. It advises the backup as it was, unless that gives less than the refusal has offered.
     *
     * @param wantsLatest whether the command asks for the end of the backup
     */
    public Problem addedTo(Problem refusal, Optional<DataVersion> offered, RestoreCall call, boolean wantsLatest) {
        Problem both = refusal.and(toString());
        RestoreCall earlier = Terms.unattended(call).again().readingAsOf(Optional.of(since));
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
        boolean lacksLater = isNewer(newest, before);
        return "Files of " + group + " were deleted or overwritten from " + since + " on"
                + before.map(it -> ". Until then, the backup led to revision " + it.revision())
                        .orElse("")
                + (lacksLater
                        ? ". It has recorded later writes, which --as-of does not read. To keep them, put the lost versions back"
                        : "");
    }
}
