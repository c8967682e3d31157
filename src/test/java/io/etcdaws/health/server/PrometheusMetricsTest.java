package io.etcdaws.health.server;

import static io.etcdaws.health.server.SampleRounds.ONE_ZONE;
import static io.etcdaws.health.server.SampleRounds.audit;
import static io.etcdaws.health.server.SampleRounds.converged;
import static io.etcdaws.health.server.SampleRounds.failed;
import static io.etcdaws.health.server.SampleRounds.healthy;
import static io.etcdaws.health.server.SampleRounds.reason;
import static io.etcdaws.health.server.SampleRounds.refused;
import static io.etcdaws.health.server.SampleRounds.round;
import static io.etcdaws.health.server.SampleRounds.withPeers;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.HandClock;
import io.etcdaws.Samples;
import io.etcdaws.backup.rules.RecordingHealth;
import io.etcdaws.membership.change.ChangeOutcome.Changed;
import io.etcdaws.membership.change.ChangeOutcome.Refused;
import io.etcdaws.membership.round.ports.RoundResult;
import io.etcdaws.membership.rules.decision.Decision.Until;
import io.etcdaws.membership.rules.decision.Decision.Wait;
import io.etcdaws.membership.rules.decision.Rule;
import io.etcdaws.model.Observation;
import io.etcdaws.model.PeerState;
import io.etcdaws.model.advice.Fix;
import io.etcdaws.model.aws.Instance;
import io.etcdaws.model.aws.InstanceState;
import io.etcdaws.platform.config.Defaults;
import io.etcdaws.platform.etcd.credentials.Credentials.Expiry;
import io.etcdaws.platform.jobs.OpenConditions;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PrometheusMetricsTest {
    private final HandClock clock = new HandClock();
    private final OpenConditions conditions = new OpenConditions();
    private final PrometheusMetrics metrics = new PrometheusMetrics(clock, "1.2.3", conditions);

    @Test
    void showsHowFarTheBackupIsBehindAndItsLastSpan() {
        recording(Optional.of(Samples.recording(Duration.ofSeconds(100))));

        Map<String, Double> samples = scrape();
        assertEquals(100, samples.get("etcd_aws_recording_behind_seconds"));
        assertEquals(1, samples.get("etcd_aws_recording_gaps"));
        assertEquals(Samples.T0.getEpochSecond() + 120.0, samples.get("etcd_aws_restorable_from_timestamp_seconds"));
        assertEquals(Samples.T0.getEpochSecond() + 180.0, samples.get("etcd_aws_restorable_to_timestamp_seconds"));
        assertEquals(1, samples.get("etcd_aws_condition{kind=\"recording_behind\"}"));
    }

    @ParameterizedTest
    @CsvSource({
        "InService, RUNNING, 2",
        "InService, UNDESCRIBED, 2",
        "Standby, RUNNING, 2",
        "Standby, STOPPED, 1",
        "Pending:Wait, RUNNING, 1",
        "Terminating:Wait, RUNNING, 1",
        "Warmed:Running, RUNNING, 1"
    })
    void anotherNodeMustReportWhileItRunsInServiceOrOnStandby(String lifecycle, InstanceState state, double nodes) {
        Instance self = Samples.instance("i-0000000a", "10.0.0.1", "Pending:Wait", InstanceState.RUNNING);
        Instance other = Samples.instance("i-0000000b", "10.0.0.2", lifecycle, state);

        ended(converged(Defaults.of(healthy())
                .with("group.instances", List.of(self, other))
                .build()));

        assertEquals(nodes, scrape().get("etcd_aws_reporting_nodes"));
    }

    @Test
    void allMetricsExistFromTheStart() {
        Map<String, Double> samples = scrape();
        assertEquals(0, samples.get("etcd_aws_rounds_total{result=\"failed\"}"));
        assertEquals(0, samples.get("etcd_aws_decisions_total{rule=\"no-change-needed\"}"));
        assertEquals(0, samples.get("etcd_aws_round_duration_seconds_count"));
        assertEquals(0, samples.get("etcd_aws_members{role=\"voter\",state=\"healthy\"}"));
        assertEquals(0, samples.get("etcd_aws_peers{seen=\"holds_data\"}"));
        assertEquals(0, samples.get("etcd_aws_condition{kind=\"even_voters\"}"));
        assertEquals(0, samples.get("etcd_aws_membership_changes_total{kind=\"promote\",outcome=\"uncertain\"}"));
        assertEquals(0, samples.get("etcd_aws_ready"));
        assertEquals(0, samples.get("etcd_aws_leader"));
        assertEquals(1, samples.get("etcd_aws_build_info{version=\"1.2.3\"}"));
    }

    @Test
    void countsRoundsByResultAndDecisionsByRule() {
        ended(converged(healthy()));
        ended(refused(healthy()));
        metrics.ended(round(healthy(), new Wait("a while", Until.TIME_PASSES, Fix.NONE, reason(Rule.JOIN_CLUSTER))));
        metrics.ended(failed(4));
        metrics.ended(failed(5));
        Map<String, Double> samples = scrape();
        assertEquals(1, samples.get("etcd_aws_rounds_total{result=\"converged\"}"));
        assertEquals(1, samples.get("etcd_aws_rounds_total{result=\"refused\"}"));
        assertEquals(1, samples.get("etcd_aws_rounds_total{result=\"waiting\"}"));
        assertEquals(2, samples.get("etcd_aws_rounds_total{result=\"failed\"}"));
        assertEquals(1, samples.get("etcd_aws_decisions_total{rule=\"wait-for-quorum\"}"));
        assertEquals(5, samples.get("etcd_aws_round_duration_seconds_count"));
        assertEquals(10, samples.get("etcd_aws_round_duration_seconds_sum"));
        assertEquals(0, samples.get("etcd_aws_round_duration_seconds_bucket{le=\"1.0\"}"));
        assertEquals(5, samples.get("etcd_aws_round_duration_seconds_bucket{le=\"2.5\"}"));
    }

    @Test
    void onlyAVoterThatAnEarlierRoundHasNotSeenIsNew() {
        String name = "etcd_aws_since_new_voter_seconds";
        PeerState ofTwo = Samples.serving(
                Samples.CLUSTER,
                Samples.A.id(),
                List.of(Samples.A, Samples.B),
                Optional.of(Samples.A.id()),
                true,
                false);
        ended(converged(healthy()));
        ended(refused(SampleRounds.withPeers()));
        ended(converged(healthy()));
        ended(converged(SampleRounds.withPeers(ofTwo)));
        assertEquals(null, scrape().get(name));

        ended(converged(healthy()));
        clock.forward(Duration.ofSeconds(62));
        assertEquals(60, scrape().get(name));
    }

    @Test
    void aRoundThatWaitsForTheLocalLockHasNotFailed() {
        metrics.ended(SampleRounds.lockedOut());
        Map<String, Double> samples = scrape();
        assertEquals(1, samples.get("etcd_aws_rounds_total{result=\"waiting\"}"));
        assertEquals(0, samples.get("etcd_aws_rounds_total{result=\"failed\"}"));
    }

    @Test
    void countsMembersAndPeersAsTheLastObservationSawThem() {
        ended(converged(healthy()));
        Map<String, Double> samples = scrape();
        assertEquals(2, samples.get("etcd_aws_members{role=\"voter\",state=\"healthy\"}"));
        assertEquals(1, samples.get("etcd_aws_members{role=\"voter\",state=\"unhealthy\"}"));
        assertEquals(1, samples.get("etcd_aws_members{role=\"learner\",state=\"unstarted\"}"));
        assertEquals(3, samples.get("etcd_aws_desired_instances"));
        assertEquals(2, samples.get("etcd_aws_peers{seen=\"serving\"}"));
        assertEquals(1, samples.get("etcd_aws_peers{seen=\"silent\"}"));
        assertEquals(1, samples.get("etcd_aws_peers{seen=\"not_serving\"}"));
        metrics.ended(failed(2));
        assertEquals(1, scrape().get("etcd_aws_peers{seen=\"silent\"}"));
    }

    @Test
    void dropsStaleSeries() {
        metrics.certificates(List.of(new Expiry("/etc/old.pem", Instant.ofEpochSecond(7))));
        ended(converged(healthy(), ONE_ZONE, ONE_ZONE));
        assertEquals(1, scrape().get("etcd_aws_condition{kind=\"few_zones\"}"));
        Observation alone = withPeers(new PeerState.NotServing());
        ended(refused(alone));
        metrics.certificates(List.of());
        Map<String, Double> samples = scrape();
        assertEquals(0, samples.get("etcd_aws_condition{kind=\"few_zones\"}"));
        assertEquals(0, samples.get("etcd_aws_members{role=\"voter\",state=\"healthy\"}"));
        assertEquals(0, samples.get("etcd_aws_peers{seen=\"silent\"}"));
        assertFalse(samples.containsKey("etcd_aws_certificate_expiry_timestamp_seconds{file=\"/etc/old.pem\"}"));
    }

    @Test
    void reportsTheFirstExpiryOfEachFileWhateverItsName() {
        metrics.certificates(List.of(
                new Expiry("/etc/ca.pem", Instant.ofEpochSecond(2_000_000_000)),
                new Expiry("/etc/ca.pem", Instant.ofEpochSecond(1_900_000_000)),
                new Expiry("/etc/\"odd\\ name\n.pem", Instant.ofEpochSecond(5))));
        Map<String, Double> samples = scrape();
        assertEquals(1.9e9, samples.get("etcd_aws_certificate_expiry_timestamp_seconds{file=\"/etc/ca.pem\"}"));
        assertEquals(
                5, samples.get("etcd_aws_certificate_expiry_timestamp_seconds{file=\"/etc/\\\"odd\\\\ name\\n.pem\"}"));
    }

    @Test
    void theTimeSinceConvergedIsThatOfTheScrape() {
        clock.forward(Duration.ofSeconds(10));
        assertEquals(10, scrape().get("etcd_aws_since_converged_seconds"));
        ended(converged(healthy()));
        metrics.ended(failed(2));
        clock.forward(Duration.ofSeconds(5));
        assertEquals(13, scrape().get("etcd_aws_since_converged_seconds"));
    }

    @Test
    void countsCallsOfAwsAndChangesOfTheMembership() {
        metrics.awsCall("ec2:DescribeInstances", "ok");
        metrics.awsCall("ec2:DescribeInstances", "throttled");
        metrics.awsCall("ec2:DescribeInstances", "ok");
        metrics.onChangeTried(audit(new Refused("etcd says so", false)));
        metrics.onChangeTried(audit(new Changed(List.of(), "made")));
        Map<String, Double> samples = scrape();
        assertEquals(2, samples.get("etcd_aws_aws_calls_total{action=\"ec2:DescribeInstances\",outcome=\"ok\"}"));
        assertEquals(1, samples.get("etcd_aws_membership_changes_total{kind=\"remove\",outcome=\"refused\"}"));
        assertEquals(1, samples.get("etcd_aws_membership_changes_total{kind=\"remove\",outcome=\"changed\"}"));
    }

    /** The value of each sample, by its name and labels. Also checks the names and help texts of all metrics. */
    private Map<String, Double> scrape() {
        String text = metrics.text(false, false);
        for (String metric : text.split("(?=# HELP )", -1)) {
            assertTrue(metric.matches("# HELP (etcd_aws_[a-z0-9_]+) \\S.*\n# TYPE \\1 \\w+\n[^#]*"), metric);
            assertEquals(
                    metric.contains(" counter\n"), metric.contains("_total "), "_total is for counters: " + metric);
        }
        return text.lines()
                .filter(line -> !line.startsWith("#"))
                .map(line -> line.split(" (?=[^ ]+$)"))
                .collect(Collectors.toMap(sample -> sample[0], sample -> Double.valueOf(sample[1])));
    }

    private void ended(RoundResult round) {
        metrics.ended(round);
        conditions.set("rounds", round.conditions());
    }

    private void recording(Optional<RecordingHealth> health) {
        metrics.recording(health);
        conditions.set(
                "restorable",
                health.flatMap(RecordingHealth::condition).stream().toList());
    }
}
