package io.etcdaws.backup.restore.rules;

import io.etcdaws.model.ClusterTag;
import io.etcdaws.model.advice.Fix;
import io.etcdaws.model.advice.Problem;
import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.model.etcd.SnapshotId;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Describes a backup whose data the group's cluster lacks, because the group was created again with the same name and location.
 *
 * @param best the data with the highest revision of all earlier clusters, so that an empty cluster in between hides nothing
 * @param isAbandoned whether that data is an earlier history of a cluster, which has lost those writes
 */
public record OrphanedSnapshots(RestoreCandidate best, RestoreRequest request, boolean isAbandoned) {
    /** The advised restore has {@code --replace}, because the new cluster serves by the time that the command is run. */
    public static final RestoreConsent TERMS =
            new RestoreConsent(RestoreRequest.LATEST.with(RestoreOption.REPLACE), false, true);

    /** A cluster counts as new for this long. One that has served for longer than a weekend is assumed to be intended. */
    private static final Duration NEW_FOR = Duration.ofDays(3);

    /**
     * Returns whether orphaned snapshots may exist, so that their descriptions are worth reading. A tag that names a replaced cluster, or a cluster
     * that does not serve, shows that the group knows its past.
     *
     * @param serving the cluster that serves, or empty before a cluster forms
     */
    public static boolean mayExist(
            Collection<SnapshotId> all, Optional<ClusterId> serving, Optional<ClusterTag> tag, Instant now) {
        return tag.filter(it -> serving.isEmpty() || !it.replaced().isEmpty()).isEmpty()
                && all.stream().anyMatch(id -> !isOf(serving, id))
                && all.stream()
                        .noneMatch(
                                id -> isOf(serving, id) && id.at().plus(NEW_FOR).isBefore(now));
    }

    /**
     * Returns the best orphaned data, or empty if the serving cluster began at that data's revision or later, as it does after a restore.
     *
     * @param ends the choice of the last data of each other cluster
     */
    public static Optional<OrphanedSnapshots> among(List<RestoreSelection> ends, Optional<ClusterId> serving) {
        long began = ends.stream()
                .limit(1)
                .flatMap(it -> it.inventory().all(RestoreCandidate.class))
                .filter(it -> it.kind() != RestoreCandidate.Kind.SUSPECT
                        && it.version().cluster().equals(serving))
                .mapToLong(it -> it.version().revision())
                .min()
                .orElse(1);
        return ends.stream()
                .flatMap(end -> end
                        .best()
                        .map(it -> new OrphanedSnapshots(
                                it,
                                end.requestFor(it),
                                it.version()
                                        .cluster()
                                        .filter(end.inventory().histories()::isAbandoned)
                                        .isPresent()))
                        .stream())
                .filter(it -> it.best().version().revision() > began)
                .max(Comparator.<OrphanedSnapshots>comparingLong(
                                it -> it.best().version().revision())
                        .thenComparing(it -> it.best().version().at()));
    }

    private static boolean isOf(Optional<ClusterId> cluster, SnapshotId id) {
        return cluster.equals(Optional.of(id.cluster()));
    }

    public Problem problem() {
        return new Problem(
                (isAbandoned
                                ? "the cluster has lost writes that its backup still has, for example because a volume was rolled back. If you have intended that"
                                : "the new cluster does not have the data of an earlier cluster of this group, whose backup is in the location. If you want a new cluster")
                        + ", ignore this; it is reported for " + NEW_FOR.toDays() + " days",
                Fix.of(
                        "restore " + best + ". That loses all writes "
                                + (isAbandoned ? "since then" : "to the new cluster"),
                        request.commandLine()));
    }
}
