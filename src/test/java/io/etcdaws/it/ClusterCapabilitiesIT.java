package io.etcdaws.it;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.it.Processes.Result;
import io.etcdaws.it.Tools.Etcd;
import io.etcdaws.node.rules.reports.AlarmMetrics;
import io.etcdaws.sandbox.BriefStory;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;

/**
 * The capabilities that need three nodes in periodic mode share one cluster. It forms with TLS. Its databases hold 20 MB, and
 * etcd deletes their old history after a while, as Kubernetes does.
 */
@Capability
@Tag("periodic")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class ClusterCapabilitiesIT extends SharedGroupTest {
    private static final int QUOTA = 20_000_000;

    @Override
    public LiveGroup make() {
        LabGroup group = new LabGroup(3, directory, Etcd.CURRENT).withOrdinaryClients();
        Certificates certificates = Certificates.create(directory, group);
        return new LiveGroup(group, node -> {
            certificates.protect(node);
            Rebuilds.showEtcdLog(node);
            node.with("ETCD_QUOTA_BACKEND_BYTES", "" + QUOTA)
                    .with("ETCD_AUTO_COMPACTION_MODE", "periodic")
                    .with("ETCD_AUTO_COMPACTION_RETENTION", "10s");
        });
    }

    @Test
    @Order(1)
    void aTerminatingLeaderLeavesAfterTheReplacementVotes() {
        LiveGroup live = live();
        LabNode old = live.leader();

        live.retire(old);
        Awaitility.await("the old node to wait for its replacement")
                .until(() -> ProgramLogs.messages(old)
                        .anyMatch(message -> message.contains("its replacement to become a voter")));
        assertEquals("Terminating:Wait", live.lifecycle(old));
        awaitReadyForTheAlarm(old);
        awaitTimeWithoutAMatch(old);
        LabNode fresh = live.join();

        Awaitility.await("the completed hook").until(() -> live.isReleased(old));
        live.awaitLeft(old);
        awaitReadyForTheAlarm(old);
        live.terminate(old);
        Awaitility.await("the launch hook").until(() -> live.lifecycle(fresh).equals("InService"));
        live.awaitConverged();
        LongSummaryStatistics voters = transitions().stream()
                .mapToLong(transition -> transition.after().values().stream()
                        .filter(member -> !member.learner())
                        .count())
                .summaryStatistics();
        assertEquals(3, voters.getMin(), "the fewest voters during the replacement");
        String story = BriefStory.of(
                ProgramLogs.messages(fresh).toList(),
                Stream.concat(Stream.of(old), live.running().stream())
                        .flatMap(ProgramLogs::messages)
                        .toList());
        for (String part : List.of(
                "--once\ngroup ",
                " serves (etcd ",
                "\nthis node has no data",
                "\ndecided to add " + fresh.peerUrl() + " as a learner: ",
                "\nperiodic mode on NODE decided to ")) {
            assertTrue(story.contains(part), () -> "the demo would not tell '" + part + "':\n" + story);
        }
    }

    @Test
    @Order(2)
    void aNodeThatIsLostWhileTheDatabaseIsFullIsReplacedAndEtcdAcceptsWritesAgain() {
        LiveGroup live = live();
        live.group().cloud().setHooks(false);
        LabNode lost = live.leader();
        fill(lost);
        live.replace(lost);

        live.awaitConverged();
        int before = live.writer().acknowledged();
        Awaitility.await("writes").until(() -> live.writer().acknowledged() > before);

        String defragmented = live.running().getFirst().run("defrag").succeeded();
        // Leadership transfers are not counted, because periodic mode may have made one at the same time.
        Stream<String> steps = defragmented.lines().filter(line -> line.startsWith("defragment the database of "));
        assertEquals(3, steps.count(), defragmented);

        // On an overloaded machine, doctor's calls to etcd time out, and it rightly says so.
        Awaitility.await("doctor")
                .untilAsserted(() ->
                        assertDoctorMissesOnlyHooksAndBackups(live.running().getFirst()));
        live.enableHooks();
    }

    private static void assertDoctorMissesOnlyHooksAndBackups(LabNode node) {
        Result doctor = node.run("doctor");
        assertEquals(10, doctor.exitCode(), doctor::toString);
        assertEquals(
                List.of(
                        "FAIL  group: NAME has no lifecycle hook etcd-aws-launch, so it does not wait until a new node is ready",
                        "FAIL  group: NAME has no lifecycle hook etcd-aws-terminate, so instances are terminated before their members have left",
                        "FAIL  snapshots: there are no backups of etcd's data",
                        "Serving, but needs attention: 3 of 3 voters, one can fail"),
                doctor.stdout()
                        .lines()
                        .filter(line -> !line.startsWith("ok ") && !line.startsWith(" "))
                        .map(line -> line.replaceFirst("\\. To fix: .*", "").replaceFirst("group: \\S+", "group: NAME"))
                        .toList());
    }

    private static void fill(LabNode node) {
        byte[] megabyte = new byte[1_000_000];
        int written = 0;
        while (EtcdGateway.put(node, "large/" + written, megabyte, Duration.ofSeconds(10))) {
            written++;
            assertTrue(written < 2 * QUOTA / megabyte.length, "the database is never full");
        }
        Awaitility.await("the deletion")
                .until(() -> node.etcdctl("del", "--prefix", "large/").exitCode() == 0);
    }

    /** This comes last, because it allows a member to leave whose instance stays. */
    @Test
    @Order(3)
    void aMemberWithADamagedDatabaseIsRebuilt() {
        LiveGroup live = live();
        RestoringTest.awaitTag(live.group());
        live.leader().etcdctl("put", WrongValue.KEY, WrongValue.RIGHT).succeeded();
        LabNode sick = live.follower();
        live.mayLeave(sick.id());

        Rebuilds.whileStopped(sick, Spoiling::damageDatabase);

        Rebuilds.awaitRebuilt(live, sick, "etcd cannot start with it");
    }

    /** If the successor never comes, only this time raises an alarm. It must outlast the rounds. */
    private static void awaitTimeWithoutAMatch(LabNode leaving) {
        Pattern series = Pattern.compile("(?m)^etcd_aws_since_converged_seconds (.+)$");
        Awaitility.await("rounds that do not count as converged")
                .until(() -> series.matcher(awaitMetrics(leaving))
                        .results()
                        .anyMatch(it -> Double.parseDouble(it.group(1)) > 5));
    }

    private static void awaitReadyForTheAlarm(LabNode leaving) {
        Awaitility.await("the metric Ready of a node that only leaves")
                .until(() -> AlarmMetrics.of(false, awaitMetrics(leaving), "", Instant.EPOCH)
                                .getOrDefault("Ready", 0L)
                        == 1);
    }

    /** On a busy machine, a request can time out. */
    private static String awaitMetrics(LabNode node) {
        return Awaitility.await("the metrics")
                .until(() -> EtcdGateway.management(node, "/metrics"), Optional::isPresent)
                .orElseThrow()
                .body();
    }
}
