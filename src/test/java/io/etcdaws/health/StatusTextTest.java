package io.etcdaws.health;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.backup.rules.BackupStatus;
import io.etcdaws.backup.rules.SnapshotPosition;
import io.etcdaws.health.rules.HealthCheckInput;
import io.etcdaws.health.rules.HealthChecks;
import io.etcdaws.health.rules.PeriodicModeState;
import io.etcdaws.membership.rules.Scene;
import io.etcdaws.model.Observation;
import io.etcdaws.model.PeerState;
import io.etcdaws.model.etcd.SnapshotId;
import io.etcdaws.platform.ExitCode;
import io.etcdaws.platform.cli.CommandReport;
import io.etcdaws.platform.cli.OutputFormat;
import io.etcdaws.platform.config.Defaults;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The whole text of {@code status} for the most common incidents. After a change, read each file as a tired operator would. */
class StatusTextTest {
    private static final Path KEPT = Path.of("src/test/resources/status");
    private static final Path PRINTED = Path.of("target/status");
    private static final String SERVES = " version 3.6.18 database 100/80 quota 2000";
    private static final String GONE = "voter silent, terminated outside 0s 1";

    private Optional<String> storeFailure = Optional.empty();

    @ParameterizedTest
    @ValueSource(
            strings = {
                "etcd-is-stopped-on-another-node",
                "etcd-is-stopped-on-this-node",
                "a-node-does-not-answer",
                "a-node-is-replaced",
                "two-members-hang",
                "two-instances-are-gone",
                "all-instances-are-gone",
                "this-node-is-isolated",
                "the-database-is-full",
                "the-store-denies-access"
            })
    void printsTheKeptText(String incident) throws IOException {
        String text = status(scene(incident)).as(OutputFormat.TEXT);
        Path printed = Files.createDirectories(PRINTED).resolve(incident + ".txt");
        Files.writeString(printed, text);
        Path kept = KEPT.resolve(incident + ".txt");

        assertEquals(Files.readString(kept), text, "If the new text is better, run: cp " + printed + " " + kept);
    }

    private Scene scene(String incident) {
        String leader = "leader" + SERVES;
        String voter = "voter" + SERVES;
        String withoutQuorum = "voter no-quorum" + SERVES;
        return switch (incident) {
            case "etcd-is-stopped-on-another-node" -> member(leader, voter, "voter not-serving");
            case "etcd-is-stopped-on-this-node" -> member("voter not-serving", leader, voter);
            case "a-node-does-not-answer" -> member(leader, voter, "voter silent");
            case "a-node-is-replaced" ->
                member(leader, voter, GONE).nodes("d not-serving, Pending:Wait running zone=c");
            case "two-members-hang" -> member(withoutQuorum, "voter hangs", "voter hangs");
            case "two-instances-are-gone" ->
                member(withoutQuorum, GONE, GONE)
                        .nodes(
                                "d not-serving, Pending:Wait running zone=b",
                                "e not-serving, Pending:Wait running zone=c");
            case "all-instances-are-gone" ->
                group("not-serving", "not-serving", "not-serving").periodic().data("empty");
            case "this-node-is-isolated" -> member(withoutQuorum, "voter silent", "voter silent");
            case "the-database-is-full" -> {
                String full = " version 3.6.18 database 2000/1990 quota 2000 no-space";
                yield member("leader" + full, "voter" + full, "voter" + full);
            }
            case "the-store-denies-access" -> {
                storeFailure = Optional.of("S3 has denied s3:ListBucket for s3://backups");
                yield member(leader, voter, voter);
            }
            default -> throw new IllegalArgumentException(incident);
        };
    }

    @Test
    void theJsonKeepsWhatOnlyFollowsFromTheCause() {
        CommandReport report = status(scene("all-instances-are-gone"));

        assertFalse(report.as(OutputFormat.TEXT).contains("i-0000000b does not run etcd"));
        assertTrue(report.as(OutputFormat.JSON).contains("i-0000000b does not run etcd"));
    }

    @Test
    void aProxyIsHealthyAlthoughItsRoleMayReadNeitherTheBackupNorTheHooks() {
        Scene scene =
                group("leader" + SERVES, "voter" + SERVES, "voter" + SERVES).set("role", "proxy");
        HealthCheckInput proxy = input(
                scene,
                new HealthChecks.AwsAccess(Optional.of("denied"), Optional.empty()),
                HealthChecks.Stored.unread(BackupStatus.NOT_CONFIGURED, Optional.empty()));

        CommandReport report = new StatusReport(proxy).report(false);
        String fromOutside = new StatusReport(proxy.with(Optional.empty(), true))
                .report(false)
                .as(OutputFormat.TEXT);

        assertTrue(report.as(OutputFormat.TEXT).startsWith("Healthy: 3 of 3 voters"), report.as(OutputFormat.TEXT));
        assertEquals(ExitCode.DONE, report.exitCode());
        assertTrue(fromOutside.contains("set ETCD_AWS_SNAPSHOT_LOCATION"), fromOutside);
        assertTrue(fromOutside.contains("requires autoscaling:DescribeLifecycleHooks"), fromOutside);
    }

    private static Scene member(String a, String b, String c) {
        return group(a, b, c).settled().data("member 1 of c1");
    }

    /** Seen by the first node. Each instance runs in a zone of its own, unless its text says otherwise. */
    private static Scene group(String a, String b, String c) {
        return Scene.of("a").tag("c1").desired(3).nodes(node("a", a), node("b", b), node("c", c));
    }

    private static String node(String letter, String text) {
        return letter + " " + text + (text.contains(",") ? "" : ", InService running zone=" + letter);
    }

    private CommandReport status(Scene scene) {
        SnapshotId newest = SnapshotId.parse("c1/2026-01-01T115000Z").orElseThrow();
        BackupStatus backups = BackupStatus.after(
                Scene.NOW,
                Duration.ofMinutes(30),
                "s3://backups",
                Optional.of(new SnapshotPosition(newest, newest.at(), 500)).filter(_ -> storeFailure.isEmpty()),
                Optional.empty(),
                Optional.empty());
        HealthChecks.Stored stored = storeFailure.isPresent()
                ? HealthChecks.Stored.unread(backups, storeFailure)
                : Defaults.of(HealthChecks.Stored.unread(backups, Optional.empty()))
                        .with("lastDrill", Optional.of(newest.at()))
                        .build();
        HealthChecks.AwsAccess allowed = new HealthChecks.AwsAccess(Optional.empty(), Optional.of(Map.of()));
        return new StatusReport(input(scene, allowed, stored)).report(false);
    }

    /** As {@link HealthCollector} finds them, the metrics and the clocks come only from the members that answer. */
    private HealthCheckInput input(Scene scene, HealthChecks.AwsAccess aws, HealthChecks.Stored stored) {
        Observation seen = scene.observation();
        boolean servesHere = seen.ownEtcd() instanceof PeerState.Serving;
        long serving = seen.peers(PeerState.Serving.class).count();
        HealthChecks.Machine machine = new HealthChecks.Machine(
                Optional.of(Duration.ZERO).filter(_ -> serving > (servesHere ? 1 : 0)),
                Map.of(),
                OptionalDouble.of(0.5),
                servesHere ? OptionalDouble.of(0) : OptionalDouble.empty());
        OptionalLong quota = serving > 0 ? OptionalLong.of(2_000_000_000) : OptionalLong.empty();
        HealthChecks.Facts facts = new HealthChecks.Facts(
                Scene.NOW,
                aws,
                machine,
                new HealthChecks.Metrics(quota, false, Map.of(), 0, Map.of()),
                stored,
                PeriodicModeState.running(Optional.empty()));
        return new HealthCheckInput(seen, scene.policy().withoutPeriodicRules(), facts);
    }
}
