package io.etcdaws.membership;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.membership.Checkup.Facts;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Starts from a healthy cluster of three and breaks one thing at a time. */
class CheckupTest {
    private static final Instant NOW = Instant.parse("2026-01-01T12:00:00Z");
    private static final SnapshotId NEWEST =
            SnapshotId.parse("c1/2026-01-01T113000Z").orElseThrow();

    private Optional<String> denied = Optional.empty();
    private Map<Transition, String> missingHooks = Map.of();
    private Duration clockOff = Duration.ofSeconds(1);
    private Instant expiry = NOW.plus(Duration.ofDays(100));
    private double diskFree = 0.5;
    private double slowWrites = 0.001;
    private long quota = 2_000_000_000;
    private Optional<SnapshotId> newest = Optional.of(NEWEST);
    private Optional<String> problem = Optional.empty();
    private Optional<String> failedDrill = Optional.empty();
    private Map<MemberId, Set<MemberId>> connections = Map.of();
    private Instant lastDrill = NOW.minus(Duration.ofDays(3));

    private static Scene scene() {
        return Scene.of("a")
                .settled()
                .mark("c1")
                .data(DataDirectory.of(new MemberId(1), new ClusterId(0xc1)))
                .nodes(
                        "a leader version 3.6.7, InService running zone=a",
                        "b voter version 3.6.7, InService running zone=b",
                        "c voter version 3.6.7, InService running zone=c");
    }

    /** The failing checks, each with the first words of its fix. */
    private List<String> failing(Scene scene) {
        Facts facts = new Facts(
                NOW,
                denied,
                missingHooks,
                Optional.of(clockOff),
                Map.of("/etc/node.pem", expiry),
                OptionalDouble.of(diskFree),
                slowWrites < 0 ? OptionalDouble.empty() : OptionalDouble.of(slowWrites),
                OptionalLong.of(quota),
                connections,
                Backups.after(NOW, Duration.ofMinutes(30), "s3://backups", newest, problem, failedDrill),
                Optional.of(lastDrill));
        return Checkup.of(scene.observation(), scene.policy(), facts).stream()
                .filter(check -> !check.holds())
                .map(check -> check.name() + ": " + firstWords(check.fix().orElseThrow()))
                .toList();
    }

    private static String firstWords(String fix) {
        return Stream.of(fix.split(" ")).limit(4).collect(Collectors.joining(" "));
    }

    @Test
    void findsNothingInAHealthyCluster() {
        assertEquals(List.of(), failing(scene()));
    }

    @Test
    void findsThatTheClusterIsLostAndHowToBringItBack() {
        Scene lost = scene().peer("a", "not-serving").peer("b", "not-serving").peer("c", "not-serving");
        assertTrue(failing(lost).contains("cluster: start etcd on the"), failing(lost)::toString);
    }

    @Test
    void findsWhatIsWrongInTheGroupAndTheCluster() {
        assertEquals(List.of("group: wait until AWS has"), failing(scene().desired(4)));
        assertEquals(List.of("nodes: open ports 2379 and"), failing(scene().peer("c", "silent")));
        assertEquals(List.of("nodes: on that node, see:"), failing(scene().peer("c", "not-serving")));
        assertEquals(
                List.of("nodes: open port 2380 between"),
                failing(scene().peer("c", "serving version 3.6.7 no-quorum")));
        assertEquals(List.of("versions: upgrade all members to"), failing(scene().peer("c", "serving version 3.4.38")));
        assertEquals(List.of("versions: upgrade etcd to 3.4.38,"), failing(scene().peer("c", "serving version 3.6.4")));
        assertEquals(List.of("mark: if the data of"), failing(scene().mark("c2")));
        assertEquals(
                List.of(
                        "nodes: open port 2380 between",
                        "nodes: on that node, see:",
                        "nodes: on that node, see:",
                        "cluster: bring back i-0000000b, i-0000000c:"),
                failing(scene().peer("a", "serving version 3.6.7 no-quorum")
                        .peer("b", "not-serving")
                        .peer("c", "not-serving")));
    }

    @Test
    void findsWhatIsWrongWithTheData() {
        DataDirectory other = DataDirectory.of(new MemberId(9), new ClusterId(0xc1));

        assertEquals(List.of("data: run this as root,"), failing(scene().data(DataDirectory.UNKNOWN)));
        assertEquals(List.of("data: set etcd.data-dir to the"), failing(scene().data(other)));
        assertEquals(
                List.of("data: move etcd's member directory"),
                failing(scene().data(other.writtenOn(Lines.instanceId("b")))));
        assertEquals(
                List.of("database: delete keys that are"),
                failing(scene().peer("b", "serving version 3.6.7 no-space")));
        String corrupt = "serving version 3.6.7 no-quorum corrupt";
        assertEquals(
                List.of("database: save a snapshot of"),
                failing(scene().peer("a", corrupt).peer("b", corrupt).peer("c", corrupt)));
        quota = 110_000_000;
        assertEquals(List.of("database: etcd-aws defrag. If that"), failing(scene()));
    }

    @Test
    void findsWhatIsWrongWithTheMachine() {
        denied = Optional.of("RecordLifecycleActionHeartbeat was denied");
        assertEquals(List.of("permissions: allow it in the"), failing(scene()));
        denied = Optional.empty();
        missingHooks = Map.of(Transition.TERMINATING, "etcd-aws-terminate");
        assertEquals(List.of("group: if all nodes run"), failing(scene()));
        missingHooks = Map.of();
        clockOff = Duration.ofSeconds(-30);
        assertEquals(List.of("clock: start a time service"), failing(scene()));
        clockOff = Duration.ZERO;
        expiry = NOW.plus(Duration.ofDays(20));
        assertEquals(List.of("certificates: follow the runbook \"Rotate"), failing(scene()));
        expiry = NOW.plus(Duration.ofDays(100));
        diskFree = 0.05;
        assertEquals(List.of("disk: delete member.old-* in etcd's"), failing(scene()));
        diskFree = 0.5;
        slowWrites = 0.02;
        assertEquals(List.of("disk: see \"The disk is"), failing(scene()));
        slowWrites = -1;
        assertEquals(List.of("disk: let this node read"), failing(scene()));
    }

    @Test
    void findsTwoNodesThatCannotReachEachOther() {
        connections = Map.of(
                new MemberId(1), Set.of(new MemberId(2), new MemberId(3)),
                new MemberId(2), Set.of(new MemberId(1)));
        assertEquals(List.of("nodes: open port 2380 between"), failing(scene()));
        assertEquals(
                List.of("nodes: on that node, see:"),
                failing(scene().peer("c", "not-serving")),
                "it is only reported as down");
    }

    @Test
    void findsWhatStandsInTheWayOfAnUpgrade() {
        EtcdVersion next = new EtcdVersion(3, 7);
        Set<String> options = Set.of("data-dir");

        assertEquals(1, obstacles(Upgrade.to(next, scene().observation(), options, false)));
        Scene newest = scene().peer("a", "serving leader version 3.6.11")
                .peer("b", "serving version 3.6.11")
                .peer("c", "serving version 3.7.0");
        assertEquals(0, obstacles(Upgrade.to(next, newest.observation(), options, false)));
        assertEquals(
                1, obstacles(Upgrade.to(next, newest.observation(), Set.of("experimental-watch-progress"), false)));
        assertEquals(1, obstacles(Upgrade.to(next, newest.observation(), Set.of("enable-v2"), false)));
        assertEquals(1, obstacles(Upgrade.to(next, newest.observation(), Set.of(), false)));
        assertEquals(1, obstacles(Upgrade.to(next, newest.observation(), options, true)), "v2 keys");
        assertEquals(1, obstacles(Upgrade.to(next, newest.observation(), Set.of("proxy-read-timeout"), false)));
        assertEquals(
                1, obstacles(Upgrade.to(new EtcdVersion(3, 6), newest.observation(), options, false)), "a downgrade");
        assertEquals(1, obstacles(Upgrade.to(new EtcdVersion(3, 8), newest.observation(), options, false)));
    }

    @Test
    void knowsWhetherThisNodeUpgradesTheCluster() {
        assertFalse(upgrades(scene()));
        assertFalse(upgrades(scene().peer("a", "serving leader version 3.5.9")), "it goes back");
        assertTrue(upgrades(scene().peer("a", "serving leader version 3.6.10")));
        assertTrue(upgrades(scene().peer("a", "serving leader version 3.7.0")));
        assertTrue(upgrades(scene().peer("c", "silent")), "nobody knows");
        assertTrue(upgrades(scene().peer("a", "silent")), "nobody knows");
    }

    private static boolean upgrades(Scene scene) {
        return Upgrade.mayBeUnderWay(scene.observation());
    }

    private static long obstacles(List<Check> checks) {
        return checks.stream().filter(check -> !check.holds()).count();
    }

    @Test
    void findsWhatIsWrongWithTheSnapshots() {
        lastDrill = NOW.minus(Duration.ofDays(15));
        assertEquals(List.of("restore drill: etcd-aws snapshot verify"), failing(scene()));
        lastDrill = NOW;
        failedDrill = Optional.of("etcd does not start");
        assertEquals(List.of("restore drill: correct this, then run"), failing(scene()));
        failedDrill = Optional.empty();
        newest = Optional.empty();
        assertEquals(List.of("snapshots: etcd-aws snapshot save"), failing(scene()));
        problem = Optional.of("denied");
        assertEquals(List.of("snapshots: correct this, then run"), failing(scene()));
    }
}
