package io.etcdaws.health.rules;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.Samples;
import io.etcdaws.backup.restore.rules.OrphanedSnapshots;
import io.etcdaws.backup.restore.rules.PointInTime;
import io.etcdaws.backup.restore.rules.RestoreCandidate;
import io.etcdaws.backup.restore.rules.RestoreRequest;
import io.etcdaws.backup.restore.rules.recovery.RecoveryStatusMessages;
import io.etcdaws.backup.rules.BackupStatus;
import io.etcdaws.backup.rules.DataStateVersion;
import io.etcdaws.backup.rules.RecordingHealth;
import io.etcdaws.backup.rules.SnapshotPosition;
import io.etcdaws.backup.rules.SnapshotSchedule;
import io.etcdaws.health.DoctorCommand;
import io.etcdaws.health.rules.HealthChecks.Facts;
import io.etcdaws.membership.rules.Scene;
import io.etcdaws.model.advice.EtcdAwsCommand;
import io.etcdaws.model.advice.Fix;
import io.etcdaws.model.advice.Problem;
import io.etcdaws.model.aws.LifecycleTransition;
import io.etcdaws.model.check.Finding;
import io.etcdaws.model.check.HealthCheckName;
import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.model.etcd.EtcdVersion;
import io.etcdaws.model.etcd.MemberId;
import io.etcdaws.model.etcd.SnapshotId;
import io.etcdaws.platform.ExitCode;
import io.etcdaws.platform.cli.CommandReport;
import io.etcdaws.platform.config.Defaults;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Starts from a healthy cluster of three and breaks one thing at a time. */
class HealthChecksTest {
    private static final Instant NOW = Instant.parse("2026-01-01T12:00:00Z");
    private static final SnapshotId NEWEST =
            SnapshotId.parse("c1/2026-01-01T113000Z").orElseThrow();

    private Optional<String> denied = Optional.empty();
    private Map<LifecycleTransition, String> missingHooks = Map.of();
    private Duration clockOff = Duration.ofSeconds(1);
    private Instant expiry = NOW.plus(Duration.ofDays(100));
    private String certificate = "/etc/etcd-aws/pki/node.pem";
    private double diskFree = 0.5;
    private double slowWrites = 0.001;
    private long quota = 2_000_000_000;
    private Optional<SnapshotId> newest = Optional.of(NEWEST);
    private Optional<String> problem = Optional.empty();
    private Optional<String> failedDrill = Optional.empty();
    private Map<MemberId, Set<MemberId>> connections = Map.of();
    private Optional<OrphanedSnapshots> orphaned = Optional.empty();
    private Optional<List<Finding>> open = Optional.empty();
    private Optional<RecordingHealth> recording = Optional.empty();
    private SnapshotId drilled = NEWEST;
    private Instant lastDrill = NOW.minus(Duration.ofDays(3));

    private static Scene scene() {
        return Scene.running("a")
                .data("member 1 of c1")
                .nodes(
                        "a leader version 3.6.7, InService running zone=a",
                        "b voter version 3.6.7, InService running zone=b",
                        "c voter version 3.6.7, InService running zone=c");
    }

    /** Only the store tells it what another node knows about a large database. */
    @Test
    void aMemberThatCannotReadTheNotesOfTheOthersIsNeverHealthy() {
        HealthCheckInput input = input(scene());
        assertEquals(ClusterVerdict.Level.OK, Diagnosis.of(input).verdict().level());

        for (Optional<String> failure : List.of(Optional.<String>empty(), Optional.of("the store is down"))) {
            BackupStatus backups = failure.isEmpty()
                    ? BackupStatus.NOT_CONFIGURED
                    : input.facts().stored().backups();
            Facts facts = Defaults.of(input.facts())
                    .with("stored", HealthChecks.Stored.unread(backups, failure))
                    .build();
            assertTrue(Diagnosis.of(new HealthCheckInput(input.seen(), input.policy(), facts))
                    .verdict()
                    .fails());
        }
    }

    private List<String> fixes(Scene scene) {
        return checks(scene).stream().map(it -> it.problem().fix().toString()).toList();
    }

    /** In the order of {@code doctor}. */
    private List<Finding> checks(Scene scene) {
        return Diagnosis.of(input(scene)).findings().stream()
                .sorted(Comparator.comparing(Finding::check))
                .toList();
    }

    private HealthCheckInput input(Scene scene) {
        Facts facts = new Facts(
                NOW,
                new HealthChecks.AwsAccess(denied, Optional.of(missingHooks).filter(_ -> denied.isEmpty())),
                new HealthChecks.Machine(
                        Optional.of(clockOff),
                        Map.of(certificate, expiry),
                        OptionalDouble.of(diskFree),
                        slowWrites < 0 ? OptionalDouble.empty() : OptionalDouble.of(slowWrites)),
                new HealthChecks.Metrics(
                        quota > 0 ? OptionalLong.of(quota) : OptionalLong.empty(), quota < 0, connections, 0, Map.of()),
                new HealthChecks.Stored(
                        BackupStatus.after(
                                NOW,
                                Duration.ofMinutes(30),
                                "s3://backups",
                                newest.map(id -> new SnapshotPosition(id, id.at(), 1)),
                                Optional.empty(),
                                failedDrill),
                        Optional.of(lastDrill),
                        Optional.of(drilled),
                        orphaned,
                        Optional.empty(),
                        Optional.empty(),
                        recording,
                        Optional.empty(),
                        Set.of(),
                        problem),
                PeriodicModeState.running(open));
        return new HealthCheckInput(scene.observation(), scene.policy(), facts);
    }

    /** The failing checks, each with the first words of its fix, or with the cause that it refers to. */
    private List<String> failing(Scene scene) {
        return checks(scene).stream()
                .filter(Finding::fails)
                .map(check ->
                        check.check() + ": " + firstWords(check.problem().fix().toString()))
                .toList();
    }

    private void assertFails(Scene scene, String... checks) {
        assertEquals(List.of(checks), failing(scene));
    }

    private static String firstWords(String fix) {
        return fix.startsWith("follow the fix for ")
                ? fix.replaceFirst("follow the fix for (the check )?", "see ")
                : Stream.of(fix.split("\\s+")).limit(4).collect(Collectors.joining(" "));
    }

    @ParameterizedTest
    @EnumSource(Finding.Kind.class)
    void eachKindReachesDoctorInPlaceOfWhatHasPassed(Finding.Kind kind) {
        FindingCollector found = FindingCollector.in(Optional.empty());
        found.pass(kind.check(), "it is right");
        found.add(kind, new Problem("it is wrong", Fix.of("mend it")), Finding.Rank.FAULT);

        CommandReport report = DoctorCommand.report(found.diagnose(ClusterVerdict.of(3, 3, 3, false), List.of()));

        assertEquals(
                List.of("FAIL  " + kind.check() + ": it is wrong. To fix: mend it"),
                report.text()
                        .lines()
                        .filter(it -> it.contains("  " + kind.check() + ":"))
                        .toList());
        assertEquals(ExitCode.UNHEALTHY, report.exitCode());
    }

    @Test
    void aCauseComesBeforeItsConsequencesAndBeforeOtherFaults() {
        clockOff = Duration.ofMinutes(1);
        quota = 16_000_000;
        List<Problem> full = Diagnoses.problems(input(scene().peer("b", "serving version 3.6.7 no-space")));
        assertEquals(EtcdAwsCommand.USAGE, full.getFirst().fix().commands().getFirst());
        assertEquals(1, full.stream().filter(it -> it.text().contains("quota")).count());

        expiry = NOW.minusSeconds(1);
        List<Problem> expired = Diagnoses.problems(input(scene().peers("a silent, b silent, c silent")));
        assertEquals(
                List.of(EtcdAwsCommand.RENEW_CERTIFICATES),
                expired.getFirst().fix().commands());
    }

    @Test
    void aPausedGroupIsPromisedNoMaintenance() {
        String full = fixes(scene().peer("b", "serving version 3.6.7 no-space").paused())
                .toString();
        String corrupt = fixes(scene().peer("b", "serving version 3.6.7 no-quorum corrupt")
                        .paused())
                .toString();

        assertTrue(full.contains("Then defragment the databases") && !full.contains("mode then defragments"), full);
        assertTrue(corrupt.contains("etcd-aws resume\nPeriodic mode rebuilds"), corrupt);
    }

    @Test
    void showsTheJobsOfPeriodicModeButNotWhatItChecksAnew() {
        open = Optional.of(List.of(
                new Finding(Finding.Kind.JOB_STALLED, "it hangs", "restart it"),
                new Finding(Finding.Kind.DRILL_FAILED, "it has been fixed since", "verify")));
        assertFails(scene(), "jobs: restart it");
    }

    @Test
    void anAnnouncedRecoveryComesFirstAndReplacesTheAdviceToRestore() {
        Scene lost = Scene.running("a").data("member 1 of c1").nodes("a silent", "b silent", "c silent");
        Problem begins = new Problem("the automatic recovery begins on this node at noon", Fix.of("pause"));
        open = Optional.of(List.of(new Finding(Finding.Kind.RECOVERY_BEGINS, begins)));
        assertEquals(begins, Diagnoses.problems(input(lost)).getFirst());
        assertEquals(
                Set.of("nodes: see 'recovery'", "cluster: see 'recovery'"),
                failing(lost).stream()
                        .filter(it -> it.matches("(nodes|cluster):.*"))
                        .collect(Collectors.toSet()));

        open = Optional.of(List.of(
                new Finding(Finding.Kind.RECOVERY_WAITS, RecoveryStatusMessages.waits(Problem.of("of a pause")))));
        assertTrue(fixes(lost).toString().contains("snapshot restore latest"));
    }

    @Test
    void doesNotAdviseTheRestoreThatARecoveryWasRefused() {
        Scene lost = Scene.running("a").data("member 1 of c1").nodes("a silent", "b silent", "c silent");
        RestoreRequest older = RestoreRequest.LATEST.at(PointInTime.atRevision(91));
        Problem refusal = new Problem("a file is damaged", Fix.of("restore older data", older.commandLine()));
        open = Optional.of(List.of(new Finding(Finding.Kind.RECOVERY_WAITS, RecoveryStatusMessages.waits(refusal))));

        assertEquals(
                List.of(refusal.fix().toString()),
                fixes(lost).stream()
                        .filter(it -> it.contains("snapshot restore"))
                        .toList());
    }

    @Test
    void anExpiredCertificateComesBeforeAllAdviceAboutUnreachableNodes() {
        expiry = NOW.minusSeconds(1);
        List<String> failing =
                failing(Scene.running("a").data("member 1 of c1").nodes("a silent", "b silent", "c silent"));
        assertEquals(
                Set.of("nodes: see 'certificates'", "cluster: see 'certificates'", "certificates: renew it, as root"),
                failing.stream()
                        .filter(it -> it.matches("(nodes|cluster|certificates):.*"))
                        .collect(Collectors.toSet()));
        certificate = "/etc/ssl/own.pem";
        assertFails(scene(), "certificates: replace that file, which");
    }

    @Test
    void theAuthorityWarnsHalfAYearAheadAndHasItsOwnRunbooks() {
        expiry = NOW.plus(Duration.ofDays(180));
        assertEquals(List.of(), Diagnoses.problems(input(scene())));

        certificate = "/etc/etcd-aws/pki/ca.pem";
        assertTrue(checks(scene()).stream().noneMatch(Finding::fails));
        assertTrue(Diagnoses.problems(input(scene())).getFirst().text().contains("expires on " + expiry));

        expiry = NOW.plus(Duration.ofDays(185));
        assertEquals(List.of(), Diagnoses.problems(input(scene())));
        expiry = NOW.plus(Duration.ofDays(20));
        assertFails(scene(), "certificates: follow \"Rotate certificates\" in");
        expiry = NOW.minusSeconds(1);
        assertFails(scene(), "certificates: follow \"The authority has");
    }

    @Test
    void onlyChecksThatAllHoldMakeTheVerdictOk() {
        ClusterVerdict ofMembers = ClusterVerdict.of(scene().observation());
        assertEquals(ClusterVerdict.Level.UNCHECKED, ofMembers.level());
        assertEquals(
                ClusterVerdict.Level.OK, Diagnosis.of(input(scene())).verdict().level());
        assertEquals(ClusterVerdict.Level.WARNING, ofMembers.after(false, true).level());
        open = Optional.of(List.of(new Finding(Finding.Kind.DATA_DIFFERS, "it differs", "rebuild it")));
        assertFails(scene(), "same data: rebuild it");
        assertEquals(
                ClusterVerdict.Level.PROBLEM,
                Diagnosis.of(input(scene())).verdict().level());
    }

    @Test
    void aNodeWithDataHasHadAClusterAlsoIfNoTagNamesIt() {
        Scene alone = Scene.of("a").nodes("a silent");
        assertEquals(
                "No cluster yet",
                ClusterVerdict.of(alone.data("empty").observation()).text());
        assertEquals(
                "No working cluster found",
                ClusterVerdict.of(alone.data("member 1 of c1").observation()).text());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            not-serving | No cluster yet | wait while the nodes form | systemctl restart etcd
            hangs       | Unknown        | systemctl restart etcd    | wait while the nodes form
            """)
    void aGroupWithoutATagMayHaveAClusterWhereEtcdHangs(String etcd, String verdict, String helps, String cannotHelp) {
        Scene scene = Scene.of("a")
                .nodes("a not-serving", "b " + etcd, "c not-serving")
                .data("empty");
        String fixes = fixes(scene).toString();

        assertEquals(verdict, ClusterVerdict.of(scene.observation()).state());
        assertTrue(fixes.contains(helps) && !fixes.contains(cannotHelp) && !fixes.contains("restore"), fixes);
    }

    @ParameterizedTest
    @CsvSource({"rejected", "unreadable"})
    void aGroupWithoutATagMayHaveAClusterWhereEtcdRefusesThisNode(String state) {
        Scene scene = Scene.of("a")
                .nodes("a not-serving", "b " + state, "c not-serving")
                .data("empty");
        String fixes = fixes(scene).toString();

        assertEquals("Unknown", ClusterVerdict.of(scene.observation()).state());
        assertTrue(
                fixes.contains("etcd.client-scheme") && !fixes.contains("form a cluster") && !fixes.contains("restore"),
                fixes);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            not-serving                     | No quorum      | systemctl start etcd                         | open port
            hangs                           | No quorum seen | systemctl restart etcd                       | open port
            silent                          | No quorum seen | check that ports 2379 and 2380               | systemctl start
            silent, InService stopped       | No quorum      | --instance-ids i-0000000b i-0000000c         | open port
            silent, terminated outside 0s 1 | No quorum      | still has its data (i-0000000a)              | bring back
            """)
    void theAdviceAboutALostQuorumFitsItsCause(String others, String verdict, String helps, String cannotHelp) {
        Scene scene = Scene.running("a", "a voter no-quorum", "b voter " + others, "c voter " + others)
                .data("member 1 of c1");
        String fixes = fixes(scene).toString();

        assertEquals(verdict, ClusterVerdict.of(scene.observation()).state());
        assertTrue(fixes.contains(helps) && !fixes.contains(cannotHelp), fixes);
    }

    @ParameterizedTest
    @CsvSource({"rejected", "unreadable"})
    void aClusterThatThisNodeCannotReadIsNotCalledLost(String state) {
        Scene scene =
                Scene.running("a", "a " + state, "b " + state, "c not-serving").data("member 1 of c1");
        String fixes = fixes(scene).toString();

        assertEquals(
                "Unknown: etcd answers, but this node cannot read its state",
                ClusterVerdict.of(scene.observation()).text());
        assertFalse(fixes.contains("snapshot restore"), fixes);
    }

    @Test
    void aMemberIsNotGoneOnlyBecauseEc2DoesNotKnowItsDnsName() {
        Scene scene = Scene.running("a", "a voter no-quorum", "b not-serving")
                .data("member 1 of c1")
                .member("8 other one.example")
                .peer("one.example", "not-serving")
                .sighting("8", "- not-found outside 1m 5");
        String findings = checks(scene).toString();

        assertTrue(findings.contains("bring back other: see why etcd does not run there"), findings);
        assertFalse(findings.contains("for good"), findings);
    }

    @Test
    void aGroupThatHasHadNoClusterIsNotToldToRestoreOrToSave() {
        newest = Optional.empty();
        List<String> failing = failing(Scene.of("a").data("empty").nodes("a not-serving", "b not-serving"));

        assertTrue(
                failing.containsAll(List.of(
                        "cluster: wait while the nodes", "snapshots: when etcd answers again,", "data: see 'cluster'")),
                failing::toString);
    }

    @Test
    void aSingleVoterIsAWarning() {
        Scene alone = Scene.running("a", "a leader version 3.6.7").data("member 1 of c1");
        assertFails(alone);
        assertEquals(List.of("give the group three instances"), fixes(alone));
    }

    @ParameterizedTest
    @CsvSource({
        "3.4.38, true",
        "3.5.36, true",
        "3.5.37, true",
        "3.6.17, true",
        "3.6.18, true",
        "3.7.4, true",
        "3.7.5, false",
        "3.8.0, false"
    })
    void aReleaseWithAKnownFaultPassesWithARemark(String version, boolean remarked) {
        Diagnosis diagnosis = Diagnosis.of(
                input(Scene.running("a", "a leader version " + version).data("member 1 of c1")));

        assertEquals(List.of(), Diagnoses.on(HealthCheckName.VERSIONS, diagnosis));
        assertEquals(
                remarked,
                Diagnoses.textOf(HealthCheckName.VERSIONS, diagnosis)
                        .contains("\"etcd versions\" in /opt/etcd-aws/docs/operate/upgrades.md"),
                diagnosis::toString);
    }

    @Test
    void findsNothingInAHealthyCluster() {
        assertEquals(List.of(), failing(scene()));
    }

    @Test
    void findsARecordingThatIsFarBehind() {
        recording = Optional.of(Samples.recording(Duration.ofSeconds(4)));
        assertFails(scene());

        recording = Optional.of(Samples.recording(Duration.ofMinutes(4)));
        assertFails(scene(), "changes: look for the reason");
    }

    @Test
    void namesTheSnapshotsOfAnEarlierGroup() {
        DataStateVersion version = new DataStateVersion(Optional.of(new ClusterId(0xa1)), 500, Samples.T0);
        orphaned = Optional.of(new OrphanedSnapshots(
                new RestoreCandidate("s500", "s500", RestoreCandidate.Kind.SNAPSHOT, version, List.of()),
                RestoreRequest.of("s500"),
                false));
        assertFails(scene(), "snapshots: restore s500 (revision 500");
    }

    @Test
    void findsThatTheClusterIsLostAndHowToBringItBack() {
        Scene lost = scene().peers("a not-serving, b not-serving, c not-serving");
        assertTrue(failing(lost).contains("cluster: start etcd on the"), failing(lost)::toString);
    }

    @Test
    void advisesToKeepAClusterWhosePeerPortsAnswer() {
        assertEquals(
                List.of(
                        "nodes: keep the cluster, and",
                        "cluster: keep the cluster, and",
                        "versions: see 'cluster'",
                        "database: see 'cluster'"),
                failing(scene().peers("a unreadable, b unreadable, c unreadable")).stream()
                        .distinct()
                        .toList());
    }

    @Test
    void duringARestoreNoOtherRestoreAndNoStartOfEtcdIsAdvised() {
        Scene scene = scene().tag("replacing c2 on i-0000000b replaces c1");
        Stream.of("a", "b", "c").forEach(node -> scene.peer(node, "not-serving"));

        assertEquals(
                Set.of("nodes: see 'cluster'", "cluster: let the restore finish."),
                failing(scene).stream()
                        .filter(it -> it.matches("(nodes|cluster):.*"))
                        .collect(Collectors.toSet()));
    }

    @Test
    void findsWhatIsWrongInTheGroupAndTheCluster() {
        assertFails(scene().desired(4), "group: wait until AWS has");
        assertFails(scene().peer("c", "silent"), "nodes: see whether the instance");
        assertFails(scene().peer("c", "not-serving"), "nodes: see why etcd does");
        assertFails(scene().peer("c", "serving version 3.6.7 no-quorum"), "nodes: if etcd has just");
        assertFails(scene().peer("c", "serving version 3.4.38"), "versions: upgrade all members to");
        assertFails(scene().peer("c", "serving version 3.6.4"), "versions: upgrade etcd to 3.5.37,");
        assertFails(scene().tag("c2"), "tag: if the data of");
        assertFails(
                scene().peers("a version 3.6.7 no-quorum, b not-serving, c not-serving"),
                "nodes: see 'cluster'",
                "nodes: see 'cluster'",
                "nodes: see 'cluster'",
                "cluster: bring back i-0000000b, i-0000000c:");
    }

    @Test
    void findsWhatIsWrongWithTheData() {
        assertFails(scene().data("unknown"), "data: run this as root,");
        assertFails(scene().data("without-log"), "data: if etcd keeps its");
        assertFails(scene().data("member 9 of c1"), "data: set etcd.data-dir to the");
        assertFails(scene().data("member 9 of c1 written-on b"), "data: move etcd's member directory");
        assertFails(
                scene().peer("b", "serving version 3.6.7 no-space"),
                "cluster: see 'database'",
                "database: see what fills it:");
        String corrupt = "serving version 3.6.7 no-quorum corrupt";
        assertFails(
                scene().peer("a", corrupt).peer("b", corrupt).peer("c", corrupt),
                "cluster: see 'database'",
                "database: nothing at first; periodic");
        quota = 120_000_000;
        assertFails(scene(), "database: see what fills it,");
    }

    @ParameterizedTest
    @CsvSource({"2000000000, true", "-1, true", "0, false"})
    void theDatabaseIsOnlyOkIfItsQuotaIsKnownOrOff(long reported, boolean isOk) {
        quota = reported;

        Diagnosis diagnosis = Diagnosis.of(input(scene()));

        assertEquals(isOk, diagnosis.passed().containsKey(HealthCheckName.DATABASE), diagnosis::toString);
        assertFalse(diagnosis.verdict().fails());
    }

    @Test
    void findsWhatIsWrongWithTheMachine() {
        denied = Optional.of("RecordLifecycleActionHeartbeat was denied");
        assertFails(scene(), "group: correct the other problems", "permissions: correct this. For the");
        denied = Optional.empty();
        missingHooks = Map.of(LifecycleTransition.TERMINATING, "etcd-aws-terminate");
        assertFails(scene(), "group: if all nodes run");
        missingHooks = Map.of();
        clockOff = Duration.ofSeconds(-30);
        assertFails(scene(), "clock: start a time service");
        clockOff = Duration.ZERO;
        expiry = NOW.plus(Duration.ofDays(20));
        assertFails(scene(), "certificates: renew it, as root");
        expiry = NOW.plus(Duration.ofDays(100));
        diskFree = 0.05;
        assertFails(scene(), "disk: delete member.old-* in etcd's");
        diskFree = 0.5;
        slowWrites = 0.02;
        assertFails(scene(), "disk: see \"The disk is");
        slowWrites = -1;
        assertFails(scene(), "disk: let this node read");
    }

    @Test
    void findsTwoNodesThatCannotReachEachOther() {
        connections = Map.of(
                new MemberId(1), Set.of(new MemberId(2), new MemberId(3)),
                new MemberId(2), Set.of(new MemberId(1)));
        assertFails(scene(), "nodes: see why in etcd's");
        assertEquals(
                List.of("nodes: see why etcd does"),
                failing(scene().peer("c", "not-serving")),
                "it is only reported as down");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            3.6.11 | 3.7.0 | 3.7 | data-dir                    | false | 0
            3.6.7  | 3.6.7 | 3.7 | data-dir                    | false | 1
            3.6.11 | 3.7.0 | 3.6 | data-dir                    | false | 1
            3.6.11 | 3.7.0 | 3.8 | data-dir                    | false | 1
            3.6.11 | 3.7.0 | 3.7 | experimental-watch-progress | false | 1
            3.6.11 | 3.7.0 | 3.7 | enable-v2                   | false | 1
            3.6.11 | 3.7.0 | 3.7 | proxy-read-timeout          | false | 1
            3.6.11 | 3.7.0 | 3.7 | ''                          | false | 1
            3.6.11 | 3.7.0 | 3.7 | data-dir                    | true  | 1
            """)
    void findsWhatBlocksAnUpgrade(String one, String other, String to, String option, boolean v2Keys, int blockers) {
        Scene scene =
                Scene.running("a", "a leader version " + one, "b voter version " + one, "c voter version " + other);
        Set<String> options = option.isEmpty() ? Set.of() : Set.of(option);
        Diagnosis diagnosis = upgrade(
                scene,
                new HealthCheckInput.Upgrade(
                        EtcdVersion.parse(to), options, v2Keys, EtcdUpgradeChecks.Log.WITHOUT_V2_REQUESTS));

        assertEquals(blockers, Diagnoses.on(HealthCheckName.UPGRADE, diagnosis).size());
    }

    private Diagnosis upgrade(Scene scene, HealthCheckInput.Upgrade upgrade) {
        return Diagnosis.of(input(scene)
                .with(new HealthCheckInput.DoctorFacts(
                        Optional.empty(), Optional.empty(), Optional.of(upgrade), Optional.empty(), Optional.empty())));
    }

    @ParameterizedTest
    @CsvSource({
        "3.5.32, 3.6, WITHOUT_V2_REQUESTS, ready for the upgrade",
        "3.5.31, 3.6, WITHOUT_V2_REQUESTS, is too old",
        "3.5.32, 3.6, WITH_V2_REQUESTS, has requests of the v2 API",
        "3.5.32, 3.6, UNREADABLE, cannot be read",
        "3.4.38, 3.5, WITH_V2_REQUESTS, ready for the upgrade"
    })
    void onlyAnUpgradeTo36RequiresALogWithoutV2Requests(
            String from, String to, EtcdUpgradeChecks.Log log, String finding) {
        Scene scene =
                Scene.running("a", "a leader version " + from, "b voter version " + from, "c voter version " + from);

        Diagnosis diagnosis =
                upgrade(scene, new HealthCheckInput.Upgrade(EtcdVersion.parse(to), Set.of("data-dir"), false, log));

        assertTrue(Diagnoses.on(HealthCheckName.UPGRADE, diagnosis).size() <= 1, diagnosis::toString);
        assertTrue(Diagnoses.textOf(HealthCheckName.UPGRADE, diagnosis).contains(finding), diagnosis::toString);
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
        return SnapshotSchedule.mayBeUpgrading(scene.observation());
    }

    @Test
    void showsASkippedDrillUntilARecentSnapshotHasPassed() {
        open = Optional.of(List.of(BackupStatus.drillSkipped(new Problem("no room", Fix.of("free some space")))));
        drilled = new SnapshotId(NEWEST.cluster(), NOW.minus(Duration.ofDays(8)));
        assertFails(scene(), "restore drill: free some space. Then");

        drilled = NEWEST;
        assertFails(scene());
    }

    @Test
    void findsWhatIsWrongWithTheSnapshots() {
        lastDrill = NOW.minus(Duration.ofDays(15));
        assertFails(scene(), "restore drill: run a drill: etcd-aws");
        lastDrill = NOW;
        failedDrill = Optional.of("etcd does not start");
        assertFails(scene(), "restore drill: correct this, then run");
        failedDrill = Optional.empty();
        newest = Optional.empty();
        assertFails(scene(), "snapshots: save a snapshot: etcd-aws");
        problem = Optional.of("denied");
        assertFails(
                scene(),
                "snapshots: let this machine use",
                "changes: let this machine use",
                "restore drill: let this machine use");
    }
}
