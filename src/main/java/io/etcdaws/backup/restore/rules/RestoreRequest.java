package io.etcdaws.backup.restore.rules;

import java.time.Instant;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** Says what a restore or an export is asked to do. {@link RestoreConsent} says which losses it accepts, and {@link RestoreCommandLine} spells it. */
public record RestoreRequest(RequestedData data, Target target, Set<RestoreOption> options) {
    /** A restore of the latest data without any options. */
    public static final RestoreRequest LATEST = of(DataName.LATEST);

    /** Says where the data goes. */
    public sealed interface Target {}

    /** A restore makes the data the group's new cluster. */
    public record ToCluster() implements Target {}

    /** An export writes the data into a new file. */
    public record ToFile(String name) implements Target {}

    public RestoreRequest {
        options = Set.copyOf(options);
        if (isExport(target) && !options.stream().allMatch(RestoreOption::appliesToExport)) {
            throw new IllegalArgumentException("an export replaces nothing, and keeps the leases");
        }
    }

    /** Returns a restore of the source without any options. */
    public static RestoreRequest of(DataName source) {
        return new RestoreRequest(RequestedData.of(source), new ToCluster(), Set.of());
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

    public boolean replace() {
        return options.contains(RestoreOption.REPLACE);
    }

    public boolean acceptsLoss() {
        return options.contains(RestoreOption.ACCEPT_LOSS);
    }

    public boolean revokesLeases() {
        return options.contains(RestoreOption.REVOKE_LEASES);
    }

    public boolean oldUsers() {
        return options.contains(RestoreOption.OLD_USERS);
    }

    public RestoreRequest with(RequestedData other) {
        return new RestoreRequest(other, target, options);
    }

    public RestoreRequest with(RestoreOption option) {
        return with(option, true);
    }

    public RestoreRequest with(RestoreOption option, boolean isGiven) {
        Set<RestoreOption> changed = new HashSet<>(options);
        if (isGiven) {
            changed.add(option);
        } else {
            changed.remove(option);
        }
        return new RestoreRequest(data, target, changed);
    }

    public RestoreRequest without(RestoreOption option) {
        return with(option, false);
    }

    /** Returns this request for other data. It accepts no loss, because nobody has accepted the loss of that data. */
    public RestoreRequest withData(DataName otherSource, PointInTime otherMoment) {
        return with(new RequestedData(otherSource, otherMoment, asOf())).without(RestoreOption.ACCEPT_LOSS);
    }

    public RestoreRequest at(PointInTime point) {
        return with(new RequestedData(source(), point, asOf()));
    }

    public RestoreRequest readingAsOf(Optional<Instant> time) {
        return with(new RequestedData(source(), until(), time));
    }

    /** Returns a restore of the source that accepts no loss. It stays a dry run, and still revokes the leases, which the applications need with any data. */
    public RestoreRequest plainRestoreOf(DataName otherSource) {
        return of(otherSource)
                .with(RestoreOption.REVOKE_LEASES, revokesLeases())
                .with(RestoreOption.DRY_RUN, options.contains(RestoreOption.DRY_RUN));
    }

    /** Returns the export of this data that a message advises. */
    public RestoreRequest exportingToExampleFile() {
        return exportingTo("/var/tmp/etcd.db");
    }

    public RestoreRequest exportingTo(String file) {
        return new RestoreRequest(
                data,
                new ToFile(file),
                options.stream().filter(RestoreOption::appliesToExport).collect(Collectors.toSet()));
    }

    /** Returns whether this is an export, which changes neither the group nor its data. */
    public boolean isExport() {
        return isExport(target);
    }

    private static boolean isExport(Target target) {
        return switch (target) {
            case ToCluster() -> false;
            case ToFile _ -> true;
        };
    }

    /** Returns whether the source is {@code latest}, with or without a moment. */
    public boolean isLatest() {
        return source().equals(DataName.LATEST);
    }

    /** Returns whether the request asks for the group's newest data. No option and no state of the group gives it another meaning. */
    public boolean wantsNewest() {
        return isLatest() && until().isLatest();
    }

    public String verb() {
        return isExport() ? "export" : "restore";
    }

    public RestoreCommandLine commandLine() {
        return new RestoreCommandLine(this);
    }
}
