package io.etcdaws.backup.rules.restore;

import io.etcdaws.model.advice.EtcdAwsCommand;
import io.etcdaws.model.advice.ShellCommand;
import io.etcdaws.model.aws.InstanceId;
import io.etcdaws.model.etcd.SnapshotId;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Holds a command line of {@code snapshot restore} or {@code snapshot export}. It has no {@code --yes}, so that an operator who is advised to run it
 * sees the new plan.
 *
 * @param source as the operator types it: {@code latest}, an id, a file, a URL, or {@code -} for standard input
 * @param asOf the time as of which the backup is read, or empty for the present
 * @param revokesLeases whether all leases end, and lose their keys, before the restored cluster serves
 * @param exportTo the file that an export writes; empty for a restore
 * @param dryRun whether it only shows its plan, as all commands that it advises then do
 */
public record RestoreCommandLine(
        String source,
        PointInTime until,
        Optional<Instant> asOf,
        boolean replace,
        boolean acceptsLoss,
        boolean revokesLeases,
        Optional<String> exportTo,
        boolean dryRun)
        implements ShellCommand {
    public static final String LATEST = "latest";
    public static final String ACCEPT_LOSS = "--accept-data-loss";
    public static final String REVOKE_LEASES = "--revoke-leases";

    public RestoreCommandLine {
        if ((replace || revokesLeases) && exportTo.isPresent()) {
            throw new IllegalArgumentException("an export replaces nothing, and keeps the leases");
        }
        boolean namesData = source.equals("-")
                || SnapshotId.parse(source).isPresent()
                || InstanceId.fromName(source).isPresent();
        if (namesData && !until.isLatest()) {
            throw new IllegalArgumentException(source + " has no other moments");
        }
    }

    /** Returns a restore of the source without any options. */
    public static RestoreCommandLine of(String source) {
        return new RestoreCommandLine(
                source, PointInTime.LATEST, Optional.empty(), false, false, false, Optional.empty(), false);
    }

    /** Returns this command for other data, and without {@code --accept-data-loss}, because nobody has accepted that data's loss. */
    public RestoreCommandLine withData(String otherSource, PointInTime otherMoment) {
        return new RestoreCommandLine(otherSource, otherMoment, asOf, replace, false, revokesLeases, exportTo, dryRun);
    }

    public RestoreCommandLine at(PointInTime point) {
        return new RestoreCommandLine(source, point, asOf, replace, acceptsLoss, revokesLeases, exportTo, dryRun);
    }

    public RestoreCommandLine readingAsOf(Optional<Instant> time) {
        return new RestoreCommandLine(source, until, time, replace, acceptsLoss, revokesLeases, exportTo, dryRun);
    }

    public RestoreCommandLine replacing(boolean replaces) {
        return new RestoreCommandLine(source, until, asOf, replaces, acceptsLoss, revokesLeases, exportTo, dryRun);
    }

    public RestoreCommandLine acceptingLoss(boolean accepts) {
        return new RestoreCommandLine(source, until, asOf, replace, accepts, revokesLeases, exportTo, dryRun);
    }

    public RestoreCommandLine revokingLeases(boolean revokes) {
        return new RestoreCommandLine(source, until, asOf, replace, acceptsLoss, revokes, exportTo, dryRun);
    }

    /** Returns a restore of the source that accepts no loss. It only keeps {@code --dry-run}, and {@code --revoke-leases}, which the applications need with any data. */
    public RestoreCommandLine plainRestoreOf(String otherSource) {
        return of(otherSource).revokingLeases(revokesLeases).asDryRun(dryRun);
    }

    public RestoreCommandLine asDryRun(boolean is) {
        return new RestoreCommandLine(source, until, asOf, replace, acceptsLoss, revokesLeases, exportTo, is);
    }

    /** Returns the export of this data that a message advises. */
    public RestoreCommandLine exportingToExampleFile() {
        return exportingTo("/var/tmp/etcd.db");
    }

    public RestoreCommandLine exportingTo(String file) {
        return new RestoreCommandLine(source, until, asOf, false, acceptsLoss, false, Optional.of(file), dryRun);
    }

    /** Returns whether the source is {@code latest}, with or without a moment. */
    public boolean isLatest() {
        return source.equals(LATEST);
    }

    public String verb() {
        return exportTo.isPresent() ? "export" : "restore";
    }

    /** Returns the source with the options that select its data, in the form that the record of a restore stores. */
    public String data() {
        return source + until.asOption() + asOf.map(time -> " --as-of " + time).orElse("");
    }

    /** Returns this command with the times of an interrupted restore. {@code note} is what {@link #data} returned for that restore. */
    public RestoreCommandLine withTimesOf(String note) {
        return at(timeAfter("--at", note).map(PointInTime::at).orElse(until)).readingAsOf(timeAfter("--as-of", note));
    }

    private static Optional<Instant> timeAfter(String option, String note) {
        return Pattern.compile(" " + option + " ([0-9T:.-]+Z)")
                .matcher(note)
                .results()
                .map(it -> Instant.parse(it.group(1)))
                .findFirst();
    }

    @Override
    public List<String> words() {
        List<String> words = new ArrayList<>(List.of(EtcdAwsCommand.PROGRAM, "snapshot", verb(), source));
        exportTo.ifPresent(words::add);
        words.addAll(until.words());
        asOf.ifPresent(time -> words.addAll(List.of("--as-of", time.toString())));
        if (replace) {
            words.add("--replace");
        }
        if (acceptsLoss) {
            words.add(ACCEPT_LOSS);
        }
        if (revokesLeases) {
            words.add(REVOKE_LEASES);
        }
        if (dryRun) {
            words.add("--dry-run");
        }
        return words;
    }
}
