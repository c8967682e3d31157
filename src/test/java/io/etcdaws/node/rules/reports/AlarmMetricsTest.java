package io.etcdaws.node.rules.reports;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Instant;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AlarmMetricsTest {
    private static final Instant NOW = Instant.ofEpochSecond(1_800_000_000);

    private static Map<String, Long> ofEtcdAws(String... lines) {
        return AlarmMetrics.of(true, String.join("\n", lines), "", NOW);
    }

    @Test
    void theNodesThatShouldReportAreCounted() {
        assertEquals(3, ofEtcdAws("etcd_aws_reporting_nodes 3.0").get("Nodes"));
    }

    @Test
    void silenceIsReportedAsZero() {
        assertEquals(Map.of("Ready", 0L, "HasLeader", 0L, "Converged", 0L), AlarmMetrics.of(false, "", "", NOW));
    }

    @ParameterizedTest
    @CsvSource({"0.0, 1", "120.0, 1", "120.5, 0", "1.0E7, 0", "NaN, 0", "+Inf, 0"})
    void aClusterCountsAsConvergedForTwoMinutes(String seconds, long converged) {
        assertEquals(
                converged,
                ofEtcdAws("etcd_aws_since_converged_seconds " + seconds).get("Converged"));
    }

    @ParameterizedTest
    @CsvSource({"120.0, 1", "120.5, 0"})
    void eachNewVoterGivesAnUpdateTwoMoreMinutes(String seconds, long converged) {
        Map<String, Long> metrics =
                ofEtcdAws("etcd_aws_since_converged_seconds 900.0", "etcd_aws_since_new_voter_seconds " + seconds);
        assertEquals(converged, metrics.get("Converged"));
    }

    @ParameterizedTest
    @CsvSource({"1.0, 1", "0.0, 0"})
    void aNodeThatOnlyLeavesCountsAsReady(String leaving, long ready) {
        assertEquals(
                ready,
                AlarmMetrics.of(false, "etcd_aws_leaving " + leaving, "", NOW).get("Ready"));
    }

    @ParameterizedTest
    @CsvSource({
        "no_backups, 0",
        "backups_failing, 0",
        "drill_failed, 0",
        "drill_skipped, 0",
        "recording_behind, 0",
        "recording_gap, 0",
        "no_quorum, 1"
    })
    void onlyConditionsOfBackupsCountForBackedUp(String kind, long backedUp) {
        String other = kind.equals("no_backups") ? "drill_failed" : "no_backups";
        Map<String, Long> metrics = ofEtcdAws(
                "etcd_aws_condition{kind=\"" + other + "\"} 0.0", "etcd_aws_condition{kind=\"" + kind + "\"} 1.0");
        assertEquals(backedUp, metrics.get("BackedUp"));
    }

    @ParameterizedTest
    @CsvSource({"20.9, 20", "0.5, 0", "-2.5, -2"})
    void theFirstCertificateToExpireCounts(double days, long reported) {
        String[] lines = Stream.of(3000.0, days, 300.0)
                .map(it -> "etcd_aws_certificate_expiry_timestamp_seconds{file=\"/a b.pem\"} "
                        + (NOW.getEpochSecond() + it * 86400))
                .toArray(String[]::new);
        assertEquals(reported, ofEtcdAws(lines).get("CertificateDays"));
    }

    @ParameterizedTest
    @CsvSource({"0.0, 0", "1.0, 1"})
    void onlyItsOwnConditionCountsForDataDiffers(String open, long differs) {
        Map<String, Long> metrics = ofEtcdAws(
                "etcd_aws_condition{kind=\"no_backups\"} 1.0", "etcd_aws_condition{kind=\"data_differs\"} " + open);
        assertEquals(differs, metrics.get("DataDiffers"));
    }

    @ParameterizedTest
    @CsvSource({"1.800000005E9, 1", "1.799989201E9, 1", "1.7999892E9, 0", "0.0,"})
    void anAutomaticRecoveryIsReportedForThreeHours(String time, Long recovered) {
        assertEquals(
                recovered,
                ofEtcdAws("etcd_aws_last_automatic_recovery_timestamp_seconds " + time)
                        .get("Recovered"));
    }

    @Test
    void etcdTellsOfItsLeaderAndItsQuota() {
        String page = """
                # TYPE etcd_server_has_leader gauge
                etcd_server_has_leader 1
                etcd_mvcc_db_total_size_in_use_in_bytes 4096
                etcd_mvcc_db_total_size_in_bytes 1.717986918e+09
                etcd_server_quota_backend_bytes 2.147483648e+09
                """;
        assertEquals(
                "{Ready=1, HasLeader=1, Converged=0, DatabaseUsed=79}",
                AlarmMetrics.of(true, "", page, NOW).toString());
        assertEquals(
                0,
                AlarmMetrics.of(true, "", page.replace("leader 1", "leader 0"), NOW)
                        .get("HasLeader"));
    }
}
