package io.etcdaws.health.rules;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.Samples;
import io.etcdaws.backup.restore.rules.OutsideMembers;
import io.etcdaws.backup.restore.rules.RestoreCandidate;
import io.etcdaws.membership.rules.Scene;
import io.etcdaws.model.Observation;
import io.etcdaws.model.StoppedEtcdExamination;
import io.etcdaws.model.advice.EtcdAwsCommand;
import io.etcdaws.model.advice.ExternalCommand;
import io.etcdaws.model.advice.Fix;
import io.etcdaws.model.advice.Problem;
import io.etcdaws.model.advice.ShellCommand;
import io.etcdaws.model.check.Finding;
import io.etcdaws.model.check.HealthCheckName;
import java.util.List;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalLong;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** No check says to wait for what will never happen, and none advises worse data than there is. */
class StuckClusterTest {
    private PeriodicModeState periodic = PeriodicModeState.running(Optional.empty());
    private double diskFree = 0.5;

    private List<Problem> problems(Observation seen, Scene scene, HealthCheckName... names) {
        HealthChecks.Facts facts = Diagnoses.facts()
                .with("machine.diskFree", OptionalDouble.of(diskFree))
                .with("periodic", periodic)
                .build();
        return Diagnosis.of(new HealthCheckInput(seen, scene.policy(), facts)).distinct().stream()
                .filter(it -> Set.of(names).contains(it.check()))
                .map(Finding::problem)
                .toList();
    }

    private Fix fix(Scene scene, HealthCheckName... names) {
        return problems(scene.observation(), scene, names).stream()
                .map(Problem::fix)
                .reduce(Fix.NONE, Fix::then);
    }

    private static List<String> lines(Fix fix) {
        return fix.commands().stream().map(ShellCommand::line).toList();
    }

    private static Scene stopped(String... nodes) {
        return Scene.of("a").data("empty").nodes(nodes);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            replacing | data:c1:56  | etcd-aws snapshot restore latest --revision 56@c1 --replace
            restoring | data:c1:56  | etcd-aws snapshot restore latest --revision 56@c1
            restoring | data:latest | etcd-aws snapshot restore latest
            replacing | ''          |
            restoring | ''          |
            """)
    void anUnfinishedRestoreIsAdvisedWithItsOwnDataOrWithoutACommand(String state, String wanted, String command) {
        List<String> expected = command == null ? List.of() : List.of(command);
        for (String on : List.of("i-0000000a", "i-0000000b", "i-0000000f")) {
            Scene scene = stopped("a not-serving", "b not-serving")
                    .tag(state + " c2 on " + on + " fenced i-0000000a replaces c1 " + wanted);

            assertEquals(
                    "Restore not finished: "
                            + (on.endsWith("f")
                                    ? "its instance " + on + " is gone"
                                    : "it is running on " + on + ", or was interrupted"),
                    ClusterVerdict.of(scene.observation()).text());
            Fix fix = fix(scene, HealthCheckName.NODES, HealthCheckName.CLUSTER);
            assertEquals(expected, lines(fix));
            assertEquals(on.endsWith("f"), !fix.toString().contains("let the restore finish"), fix::toString);
            assertEquals(expected, lines(scene.decide().fix()));
        }
    }

    @ParameterizedTest
    @CsvSource({"proxy, true", "member, false"})
    void aProxySaysWhereToRestore(String role, boolean elsewhere) {
        Scene scene = stopped("a not-serving", "b not-serving").tag("c1").set("role", role);

        String fix = fix(scene, HealthCheckName.CLUSTER).toString();

        assertTrue(fix.endsWith(":\n  etcd-aws snapshot restore latest"), fix);
        assertEquals(elsewhere, fix.contains("Run on an instance of the group:"), fix);
    }

    @ParameterizedTest
    @CsvSource({"voter, voter", "voter not-serving, voter unreadable"})
    void anAbandonedRestoreIsAdvisedOnceWhileTheOldClusterStillServes(String a, String b) {
        Scene scene = Scene.running("a", "a " + a, "b " + b, "c voter leader")
                .tag("replacing c2 on i-0000000f replaces c1 data:c1:56");

        assertEquals(
                List.of("etcd-aws snapshot restore latest --revision 56@c1 --replace"),
                lines(fix(scene, HealthCheckName.CLUSTER, HealthCheckName.TAG)));
    }

    @Test
    void aRestoreIsTheCauseIfTheOldMembersStopDuringTheProbes() {
        Scene scene = Scene.running("a", "a voter not-serving", "b voter unreadable", "c voter leader")
                .tag("replacing c2 on i-0000000a replaces c1 data:latest");
        Observation seen = scene.observation();

        assertEquals("Restore not finished", ClusterVerdict.of(seen).state());
        assertEquals(
                "a restore has not finished: it is running on i-0000000a, or was interrupted",
                problems(seen, scene, HealthCheckName.values()).getFirst().text());
    }

    @Test
    void theStoppedInstanceOfARestoreIsStartedFirst() {
        Scene scene = stopped("a not-serving", "b silent, InService stopped")
                .tag("restoring c2 on i-0000000b replaces c1 data:latest");

        assertEquals(
                List.of("aws ec2 start-instances --instance-ids i-0000000b", "etcd-aws snapshot restore latest"),
                lines(fix(scene, HealthCheckName.CLUSTER)));
    }

    @Test
    void aNodeWithAnEmptyDiskAdvisesOnlyTheRestoreIfTheOtherMissingVoterIsStopped() {
        Scene scene = Scene.running("b", "a voter no-quorum", "b voter not-serving", "c voter not-serving")
                .data("empty");

        Fix fix = fix(scene, HealthCheckName.NODES, HealthCheckName.CLUSTER);
        assertEquals(List.of(EtcdAwsCommand.RESTORE_WHAT_IS_LEFT), fix.commands());
        assertTrue(fix.toString().contains("still has its data (i-0000000a)"), fix::toString);
    }

    @Test
    void newInstancesAreNotToldToStartEtcdWhileTheQuorumIsLost() {
        String gone = " voter silent, terminated outside 0s 1";
        Scene scene = Scene.running("a", "a voter no-quorum", "b" + gone, "c" + gone, "d not-serving", "e not-serving")
                .data("member 1 of c1");

        assertEquals(
                List.of(EtcdAwsCommand.RESTORE_LATEST),
                fix(scene, HealthCheckName.NODES, HealthCheckName.CLUSTER).commands());
    }

    @Test
    void aLostClusterIsRestoredBeforeItIsGivenUp() {
        Scene scene = stopped("a not-serving", "b not-serving").tag("c1");

        assertEquals(
                List.of(EtcdAwsCommand.RESTORE_LATEST, EtcdAwsCommand.forceEmptyCluster("c1")),
                scene.decide().fix().commands());
    }

    @Test
    void replacedDataThatWaitsForALostClusterAdvisesItsRestore() {
        Scene scene =
                stopped("a not-serving", "b not-serving").data("member 1 of c1").tag("c2 replaces c1");

        assertEquals(
                List.of(EtcdAwsCommand.RESTORE_LATEST), scene.decide().fix().commands());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            b not-serving                   | 2 | wait while the nodes form a cluster. To see the next step
            b not-serving                   | 0 | give the group instances
            b not-serving                   | 5 | wait while the nodes form a cluster. If this lasts: see why AWS launches no
            b silent, InService stopped     | 2 | wait while the nodes form a cluster. If this lasts: bring back i-0000000b: start the
            b not-serving, Terminating:Wait | 1 | waiting does not help, because an instance that is leaving
            """)
    void aGroupIsOnlyToldToWaitForItsFirstClusterIfOneCanForm(String other, int desired, String beginning) {
        Fix fix = fix(
                stopped("a not-serving", "c not-serving", other).desired(desired == 2 ? 3 : desired),
                HealthCheckName.CLUSTER);

        assertTrue(fix.toString().startsWith(beginning), fix::toString);
    }

    @Test
    void withoutPeriodicModeNobodyWaitsForAPromotion() {
        Scene scene = Scene.running(
                        "a",
                        "a leader, InService running zone=a",
                        "b voter, InService running zone=b",
                        "c learner, InService running zone=c")
                .data("member 1 of c1");
        assertTrue(fix(scene, HealthCheckName.CLUSTER).toString().startsWith("wait while a node joins"));

        periodic = PeriodicModeState.NOT_USED;
        assertEquals(
                List.of(ExternalCommand.START_PERIODIC_MODE.here()),
                fix(scene, HealthCheckName.CLUSTER).commands());
    }

    @Test
    void aGroupWithTooManyInstancesWaitsForNoLaunch() {
        Fix fix = fix(Scene.running("a", "a leader", "b voter", "c voter").desired(2), HealthCheckName.GROUP);

        assertTrue(fix.toString().startsWith("wait until AWS has terminated"), fix::toString);
    }

    @Test
    void dataThatWasSetAsideIsKeptUntilAClusterServes() {
        diskFree = 0.01;

        assertTrue(fix(Scene.running("a", "a leader"), HealthCheckName.DISK)
                .toString()
                .contains("delete member.old-*"));
        assertFalse(
                fix(stopped("a not-serving"), HealthCheckName.DISK).toString().contains("member.old"));
    }

    @Test
    void aNewNodeNamesThePeerUrlsThatItCannotReach() {
        Scene scene =
                Scene.running("c", "a leader", "b voter", "c voter not-serving").data("empty");
        String error =
                "discovery failed: cannot fetch cluster info from peer urls: could not retrieve cluster information from the given URLs";
        Observation seen = scene.observation()
                .with(new StoppedEtcdExamination(
                        Optional.empty(),
                        Optional.of(error),
                        Optional.empty(),
                        false,
                        Optional.empty(),
                        Optional.empty(),
                        new StoppedEtcdExamination.Notes(0, false, Optional.empty(), false),
                        OptionalLong.empty()));

        String said = problems(seen, scene, HealthCheckName.CLUSTER, HealthCheckName.NODES)
                .toString();
        assertTrue(
                said.contains(
                        "cannot reach any other member: http://10.0.0.1:2380, http://10.0.0.2:2380. To fix: see why in etcd's log:"),
                said);
        assertFalse(said.contains("start etcd") || said.contains("bad data"), said);
    }

    @Test
    void etcd2IsNotAccusedOfABadDefragmentationAndIsNotCompared() {
        Scene scene = Scene.running("a", "a leader version 2.3.8", "b voter version 2.3.8");

        assertEquals(Fix.NONE, fix(scene, HealthCheckName.VERSIONS, HealthCheckName.NODES));
        assertFalse(SameDataCheck.comparable(scene.observation()).isPresent());
        assertTrue(SameDataCheck.comparable(
                        Scene.running("a", "a leader", "b voter").observation())
                .isPresent());
    }

    @Test
    void afterTheLossOfEverythingNoEmptyNodeIsToldToStartEtcd() {
        Fix fix = fix(
                stopped("a not-serving", "b not-serving", "c not-serving").tag("c1"),
                HealthCheckName.NODES,
                HealthCheckName.CLUSTER);

        assertEquals(List.of(EtcdAwsCommand.RESTORE_LATEST), fix.commands());
        assertFalse(fix.toString().contains("start etcd"), fix::toString);
    }

    @Test
    void membersOutsideTheGroupComeBeforeARecoveryThatWaitsAndNoCheckAdvisesARestore() {
        Scene scene = stopped("a not-serving", "b not-serving", "c not-serving").tag("c1");
        Problem waits =
                new Problem("the automatic recovery waits", Fix.of("decide yourself", EtcdAwsCommand.RESTORE_LATEST));
        HealthChecks.Facts facts = Diagnoses.facts()
                .with(
                        "periodic",
                        PeriodicModeState.running(
                                Optional.of(List.of(new Finding(Finding.Kind.RECOVERY_WAITS, waits)))))
                .build();
        HealthCheckInput lost = new HealthCheckInput(scene.observation(), scene.policy(), facts);
        OutsideMembers outside = new OutsideMembers(
                List.of(RestoreCandidate.KnownMember.of(Samples.member(4))),
                true,
                lost.seen().group());

        Diagnosis found = Diagnosis.of(lost.with(outside));

        assertEquals(Finding.Kind.CLUSTER_OUTSIDE, found.verdict().kind());
        assertEquals(outside.problem(), found.findings().getFirst().problem());
        assertEquals(List.of(false, true), List.of(advisesRestore(found), advisesRestore(Diagnosis.of(lost))));
    }

    private static boolean advisesRestore(Diagnosis diagnosis) {
        return diagnosis.findings().stream()
                .anyMatch(it -> it.problem().fix().commands().contains(EtcdAwsCommand.RESTORE_LATEST));
    }
}
