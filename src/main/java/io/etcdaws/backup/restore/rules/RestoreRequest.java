package io.etcdaws.backup.restore.rules;

import java.time.Instant;
import java.util.Optional;

/**
 * Says what a restore or an export is asked to do. {@link RestoreConsent} says which losses it accepts, and {@link RestoreCommandLine} spells it.
 *
 * @param revokesLeases whether all leases end, and lose their keys, before the restored cluster serves
 * @param oldUsers whether the users, the roles and the authentication go back with the data
 * @param exportTo the file that an export writes; empty for a restore
 * @param dryRun whether it only shows its plan, as all requests that it advises then do
 */
public record RestoreRequest(
        RequestedData data,
        boolean replace,
        boolean acceptsLoss,
        boolean revokesLeases,
        boolean oldUsers,
        Optional<String> exportTo,
        boolean dryRun) {
    /** A restore of the latest data without any options. */
    public static final RestoreRequest LATEST = of(DataName.LATEST);

    public RestoreRequest {
        if ((replace || revokesLeases || oldUsers) && exportTo.isPresent()) {
            throw new IllegalArgumentException("an export replaces nothing, and keeps the leases");
        }
    }

    /** Returns a restore of the source without any options. */
    public static RestoreRequest of(DataName source) {
        return new RestoreRequest(RequestedData.of(source), false, false, false, false, Optional.empty(), false);
    }

    /** The same for a source as the operator has typed it. */
    public static RestoreRequest of(String source) {
        return of(DataName.parse(source));
    }

    public DataName source() {
        return data.source();
    }

    public PointInTime until() {
        return data.until();
    }

    public Optional<Instant> asOf() {
        return data.asOf();
    }

    public RestoreRequest with(RequestedData other) {
        return new RestoreRequest(other, replace, acceptsLoss, revokesLeases, oldUsers, exportTo, dryRun);
    }

    /** Returns this request for other data. It accepts no loss, because nobody has accepted the loss of that data. */
    public RestoreRequest withData(DataName otherSource, PointInTime otherMoment) {
        return with(new RequestedData(otherSource, otherMoment, asOf())).acceptingLoss(false);
    }

    public RestoreRequest at(PointInTime point) {
        return with(new RequestedData(source(), point, asOf()));
    }

    public RestoreRequest readingAsOf(Optional<Instant> time) {
        return with(new RequestedData(source(), until(), time));
    }

    public RestoreRequest replacing(boolean replaces) {
        return new RestoreRequest(data, replaces, acceptsLoss, revokesLeases, oldUsers, exportTo, dryRun);
    }

    public RestoreRequest acceptingLoss(boolean accepts) {
        return new RestoreRequest(data, replace, accepts, revokesLeases, oldUsers, exportTo, dryRun);
    }

    public RestoreRequest revokingLeases(boolean revokes) {
        return new RestoreRequest(data, replace, acceptsLoss, revokes, oldUsers, exportTo, dryRun);
    }

    public RestoreRequest withOldUsers(boolean old) {
        return new RestoreRequest(data, replace, acceptsLoss, revokesLeases, old, exportTo, dryRun);
    }

    /** Returns a restore of the source that accepts no loss. It stays a dry run, and still revokes the leases, which the applications need with any data. */
    public RestoreRequest plainRestoreOf(DataName otherSource) {
        return of(otherSource).revokingLeases(revokesLeases).asDryRun(dryRun);
    }

    public RestoreRequest asDryRun(boolean is) {
        return new RestoreRequest(data, replace, acceptsLoss, revokesLeases, oldUsers, exportTo, is);
    }

    /** Returns the export of this data that a message advises. */
    public RestoreRequest exportingToExampleFile() {
        return exportingTo("/var/tmp/etcd.db");
    }

    public RestoreRequest exportingTo(String file) {
        return new RestoreRequest(data, false, acceptsLoss, false, false, Optional.of(file), dryRun);
    }

    /** Returns whether the source is {@code latest}, with or without a moment. */
    public boolean isLatest() {
        return source() instanceof DataName.Latest;
    }

    /** Returns whether the request asks for the group's newest data. No option and no state of the group gives it another meaning. */
    public boolean wantsNewest() {
        return isLatest() && until().isLatest();
    }

    public String verb() {
        return exportTo.isPresent() ? "export" : "restore";
    }

    public RestoreCommandLine commandLine() {
        return new RestoreCommandLine(this);
    }
}
