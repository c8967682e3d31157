package io.etcdaws.membership.rules.data;

import io.etcdaws.model.StoppedEtcdExamination.Flaw;
import io.etcdaws.model.StoppedMemberData;
import io.etcdaws.model.TrialStartResult;
import io.etcdaws.model.TrialStartResult.Outcome;
import io.etcdaws.model.etcd.EtcdVersion;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Decides whether data is damaged (rule {@code rebuild-member} in docs/reference/rules.md). etcd is the judge, and every doubt counts as no
 * damage.
 *
 * <p>Limit: the data is examined only if etcd exits within a minute, and the trial finds only failures at the start. Without an etcd
 * for the trial, as in the container image, only broken pages of the database are found. If etcd's error message cannot be read, a
 * member that has lost log entries keeps exiting until the leader changes.
 */
public final class DataDamageRules {
    /** Matches errors that come from the machine, from the version, or from a setting that the scratch etcd lacks. */
    private static final Pattern OTHER_CAUSE = Pattern.compile(
            "no space left|quota exceeded|input/output error|permission denied|cannot allocate memory|out of memory|too many open files"
                    + "|address already in use|downgrad|v2-deprecation|too many learner");

    private DataDamageRules() {}

    /**
     * Judges a trial in which the scratch etcd has failed with the copy.
     *
     * @param withoutData the error of a scratch etcd with an empty directory, if that has failed, too
     */
    public static TrialStartResult judge(
            StoppedMemberData data, String version, String error, Optional<String> withoutData) {
        return findOtherCause(data, version, error, withoutData)
                .map(TrialStartResult::unknown)
                .orElseGet(() -> new TrialStartResult(Outcome.FAILS, version, error));
    }

    private static Optional<String> findOtherCause(
            StoppedMemberData data, String version, String error, Optional<String> withoutData) {
        if (withoutData.isPresent()) {
            return Optional.of("etcd also fails without data: " + withoutData.get());
        }
        if (data.mayLackMount()) {
            return Optional.of(
                    "only the write-ahead log was found, so the disk of the database is perhaps not mounted");
        }
        if (isOtherVersion(version, data.clusterVersion())) {
            return Optional.of("etcd " + version + " is installed, but the data is of version "
                    + EtcdVersion.parse(data.clusterVersion()));
        }
        return OTHER_CAUSE.matcher(error).find()
                ? Optional.of("a scratch etcd fails for another reason: " + error)
                : Optional.empty();
    }

    public static boolean isOtherVersion(String installed, String ofCluster) {
        return isKnown(installed)
                && isKnown(ofCluster)
                && !EtcdVersion.parse(installed).equals(EtcdVersion.parse(ofCluster));
    }

    /** Returns whether this is a real version of etcd. A cluster reports version 3.0 until all its members have told their versions. */
    public static boolean isKnown(String version) {
        return EtcdVersion.parse(version).atLeast(3, 1);
    }

    /** Returns what is wrong with the data, or empty if nothing is proven. {@code error} is the error with which the real etcd has just exited. */
    public static Optional<Flaw> find(
            StoppedMemberData data, Optional<TrialStartResult> trial, Optional<String> error) {
        if (trial.isPresent() && trial.get().outcome() == Outcome.FAILS) {
            return Optional.of(Flaw.damage(
                    data.of(), "etcd cannot start with it: " + trial.get().detail()));
        }
        String end = "the write-ahead log ends at entry " + data.logged()
                + data.rolledBackFrom()
                        .map(noted -> noted.doubt()
                                        .map(doubt -> ", but " + doubt)
                                        .orElse(", but this member had entry " + noted.entry() + " before")
                                + ", so its volume may have been rolled back")
                        .orElse(data.hasShortLog() ? ", but the database has entry " + data.applied() : "");
        if (hasLostEntries(data, error)) {
            return Optional.of(new Flaw(
                    Flaw.Kind.LOST_ENTRIES,
                    data.of(),
                    List.of(end, "etcd exits, because it had acknowledged later entries")));
        }
        return data.hasShortLog()
                ? Optional.of(new Flaw(Flaw.Kind.SHORT_LOG, data.of(), List.of(end)))
                : Optional.empty();
    }

    /**
     * Returns whether etcd's error shows that its log has lost entries. A scratch etcd cannot find that, because only the leader knows what
     * this member has acknowledged.
     */
    private static boolean hasLostEntries(StoppedMemberData data, Optional<String> error) {
        return error.orElse("").contains("is out of range [lastIndex(" + data.logged() + ")]");
    }
}
