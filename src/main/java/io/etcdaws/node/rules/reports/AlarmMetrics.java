package io.etcdaws.node.rules.reports;

import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.DoubleStream;

/** Computes the metrics for the alarms in etcd-peers.yaml from the Prometheus pages of etcd-aws and etcd. */
public final class AlarmMetrics {
    /**
     * Converged drops to 0 only after this time. Each new voter begins it again, because members and group may never match while an
     * update replaces one node after another.
     */
    private static final Duration CONVERGED_WITHIN = Duration.ofMinutes(2);

    /** Recovered is 1 for this time after an automatic recovery has begun. A large restore uses up a part of it. */
    private static final Duration RECOVERY_REPORTED = Duration.ofHours(3);

    private static final String BACKUP_CONDITIONS =
            "etcd_aws_condition\\{kind=\"(no_backups|backups_failing|drill_failed|drill_skipped|recording_behind|recording_gap)\"\\}";

    private AlarmMetrics() {}

    /**
     * The values by name. A page is empty if its program did not answer: Ready, HasLeader and Converged are then 0, and
     * the others are left out.
     */
    public static Map<String, Long> of(boolean ready, String etcdAwsPage, String etcdPage, Instant now) {
        Map<String, Long> metrics = new LinkedHashMap<>();
        // A member may wait minutes for its successor. If that never comes, Converged drops.
        metrics.put(
                "Ready", oneIf(ready || values(etcdAwsPage, "etcd_aws_leaving").anyMatch(value -> value > 0)));
        metrics.put(
                "HasLeader", oneIf(values(etcdPage, "etcd_server_has_leader").anyMatch(value -> value > 0)));
        metrics.put(
                "Converged",
                oneIf(values(etcdAwsPage, "etcd_aws_since_(converged|new_voter)_seconds")
                        .anyMatch(seconds -> seconds <= CONVERGED_WITHIN.toSeconds())));
        values(etcdAwsPage, "etcd_aws_reporting_nodes")
                .findFirst()
                .ifPresent(nodes -> metrics.put("Nodes", (long) nodes));
        values(etcdAwsPage, BACKUP_CONDITIONS).max().ifPresent(worst -> metrics.put("BackedUp", oneIf(worst <= 0)));
        values(etcdAwsPage, "etcd_aws_condition\\{kind=\"data_differs\"\\}")
                .max()
                .ifPresent(open -> metrics.put("DataDiffers", oneIf(open > 0)));
        values(etcdAwsPage, "etcd_aws_last_automatic_recovery_timestamp_seconds")
                .filter(seconds -> seconds > 0)
                .max()
                .ifPresent(last ->
                        metrics.put("Recovered", oneIf(now.getEpochSecond() - last < RECOVERY_REPORTED.toSeconds())));
        values(etcdAwsPage, "etcd_aws_certificate_expiry_timestamp_seconds(\\{.*\\})?")
                .min()
                .ifPresent(first -> metrics.put("CertificateDays", (long)
                        ((first - now.getEpochSecond()) / Duration.ofDays(1).toSeconds())));
        double size =
                values(etcdPage, "etcd_mvcc_db_total_size_in_bytes").findFirst().orElse(0);
        double quota =
                values(etcdPage, "etcd_server_quota_backend_bytes").findFirst().orElse(0);
        if (size > 0 && quota > 0) {
            metrics.put("DatabaseUsed", (long) (100 * size / quota));
        }
        return Collections.unmodifiableMap(metrics);
    }

    /** The part of a file system that is used, in percent, as df shows it: the blocks that are reserved for root do not count as room. */
    public static long percentUsed(long usedBytes, long usableBytes) {
        return (long) Math.ceil(100.0 * usedBytes / Math.max(1, usedBytes + usableBytes));
    }

    private static long oneIf(boolean holds) {
        return holds ? 1 : 0;
    }

    /** The finite values of all series whose name and labels match a regular expression. */
    private static DoubleStream values(String page, String series) {
        return Pattern.compile("^" + series + " (-?\\d+(?:\\.\\d+)?(?:[eE][-+]?\\d+)?)$", Pattern.MULTILINE)
                .matcher(page)
                .results()
                .mapToDouble(sample -> Double.parseDouble(sample.group(sample.groupCount())));
    }
}
