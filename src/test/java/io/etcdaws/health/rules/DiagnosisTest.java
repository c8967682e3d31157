package io.etcdaws.health.rules;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.membership.rules.Scene;
import io.etcdaws.membership.rules.comparison.Comparisons;
import io.etcdaws.model.MemberRecord;
import io.etcdaws.model.Observation;
import io.etcdaws.model.StoppedEtcdExamination;
import io.etcdaws.model.advice.ExternalCommand;
import io.etcdaws.model.advice.Fix;
import io.etcdaws.model.advice.Problem;
import io.etcdaws.model.check.Finding;
import io.etcdaws.model.check.Finding.Kind;
import io.etcdaws.model.check.FindingCauses;
import io.etcdaws.model.etcd.EtcdOptions;
import io.etcdaws.model.etcd.LocalEtcdEvidence;
import io.etcdaws.model.etcd.MemberId;
import io.etcdaws.model.etcd.NextEtcdStart;
import io.etcdaws.platform.config.Defaults;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Each cause comes first and once, with its kind and its subject. */
class DiagnosisTest {

    private static final String A = "i-0000000a";
    private static final String C = "i-0000000c";

    private Defaults<HealthChecks.Facts> facts = Diagnoses.facts();

    private HealthCheckInput input(Observation seen, Scene scene) {
        return new HealthCheckInput(seen, scene.policy(), facts.build());
    }

    private Diagnosis of(Scene scene) {
        return Diagnosis.of(input(scene.observation(), scene));
    }

    private static Scene three(String own) {
        return Scene.running("a", "a " + own, "b leader", "c voter").data("member 1 of c1");
    }

    private static Optional<Finding> find(Kind kind, Diagnosis diagnosis) {
        return diagnosis.findings().stream().filter(it -> it.kind() == kind).findFirst();
    }

    private static Finding assertBegins(Kind kind, String subject, Diagnosis diagnosis) {
        Finding first = diagnosis.findings().getFirst();
        assertEquals(
                List.of(kind, subject), List.of(first.kind(), first.subject().orElseThrow()), diagnosis::toString);
        return first;
    }

    @Test
    void theJsonHasTheKindTheSubjectAndTheMachineOfEachCommand() {
        Diagnosis diagnosis = of(three("voter").peer("c", "not-serving"));

        Problem.Shown first = diagnosis.findings().getFirst().shown();

        assertEquals("etcd-stopped " + C, first.kind() + " " + first.subject());
        assertEquals(
                new Fix.Shown(
                        first.advice().getFirst().text(),
                        "etcd-aws status",
                        List.of("etcd-aws", "status"),
                        C,
                        "named",
                        false),
                first.advice().getFirst());
        assertEquals(
                "etcd", find(Kind.FEW_ZONES, diagnosis).orElseThrow().subject().orElseThrow());
    }

    @Test
    void noTwoKindsExplainEachOtherEvenIfAllAreFound() {
        FindingCollector found = FindingCollector.in(Optional.empty());
        Stream.of(Kind.values()).forEach(kind -> found.add(kind, kind.name(), Fix.of("mend it")));
        for (int dropped = 0; dropped < found.all().size(); dropped++) {
            List<Finding> some = found.all().subList(dropped, found.all().size());
            assertNotEquals(
                    Finding.Rank.CONSEQUENCE,
                    FindingCauses.relate(some).getFirst().rank());
        }
    }

    @ParameterizedTest
    @CsvSource({"INBOUND_BLOCKED", "NO_CONNECTION"})
    void aNodeThatNoOtherOneReachesBeginsWithItsFirewall(Kind first) {
        MemberId b = new MemberId(2);
        MemberId c = new MemberId(3);
        Set<MemberId> ofB = Set.of(c);
        Set<MemberId> ofC = first == Kind.INBOUND_BLOCKED ? Set.of(b) : Set.of(new MemberId(1), b);
        facts = facts.with("metrics.connections", Map.of(b, ofB, c, ofC));

        Diagnosis diagnosis = of(three("voter"));

        assertEquals(
                first == Kind.INBOUND_BLOCKED,
                assertBegins(first, A, diagnosis).problem().toString().contains("firewall"));
        assertEquals(
                first == Kind.INBOUND_BLOCKED,
                find(Kind.NO_CONNECTION, diagnosis).orElseThrow().rank() == Finding.Rank.CONSEQUENCE);
    }

    @Test
    void aLearnerThatHasCrashedHasTheTimeThatIsLeft() {
        Scene scene = Scene.running("a", "a leader", "b learner").data("member 1 of c1");
        assertFalse(of(scene).toString().contains("left)"));
        Observation seen = scene.set("unstable", "b").observation();
        Map<MemberId, MemberRecord> records = new HashMap<>(seen.history().members());
        records.computeIfPresent(
                new MemberId(2),
                (_, it) -> Defaults.of(it)
                        .with(
                                "failedAt",
                                seen.now()
                                        .minus(scene.policy()
                                                .membership()
                                                .stableAfter()
                                                .minusSeconds(40)))
                        .build());

        Diagnosis diagnosis = Diagnosis.of(
                input(Defaults.of(seen).with("history.members", records).build(), scene));

        String text = assertBegins(Kind.LEARNER_WAITS, "i-0000000b", diagnosis)
                .problem()
                .text();
        assertTrue(text.endsWith("the quorum would depend on its vote (40 s left)"), text);
    }

    @Test
    void theErrorOfAnExitIsQuotedOnce() {
        Optional<String> error = Optional.of("invalid value for ETCD_SNAPSHOT_COUNT");
        Scene scene = three("voter not-serving");
        Observation seen = scene.observation()
                .with(Defaults.of(LocalEtcdEvidence.NONE)
                        .with("exitError", error)
                        .build())
                .with(Defaults.of(StoppedEtcdExamination.NONE)
                        .with("etcdError", error)
                        .build());

        Diagnosis diagnosis = Diagnosis.of(input(seen, scene));

        assertBegins(Kind.ETCD_EXITS, A, diagnosis);
        assertEquals(2, diagnosis.findings().toString().split("ETCD_SNAPSHOT_COUNT", -1).length, diagnosis::toString);
    }

    @Test
    void aStoppedMemberWhoseDataCannotBeSeenIsToldHowToJoinAgain() {
        Scene scene = three("voter not-serving");
        assertBegins(Kind.NOT_STARTED, A, of(scene));

        Problem problem =
                assertBegins(Kind.DATA_UNSEEN, A, of(scene.data("unknown"))).problem();

        assertTrue(problem.fix().commands().contains(ExternalCommand.removeMember(new MemberId(1))), problem::toString);
        assertFalse(problem.toString().contains("no rule keeps"), problem::toString);
        assertTrue(scene.decide().reason().why().contains("may be lost"), scene.decide()::toString);
    }

    @ParameterizedTest
    @CsvSource({
        "10000, 10, '', true",
        "9999, 10, '', false",
        "100, 600, '', true",
        "10000, 10, 1h, false",
        "10000, 10, 0, true"
    })
    void aHistoryThatGrowsWithoutACompactionIsAWarning(long revisions, int megabytes, String retention, boolean warns) {
        facts = facts.with("metrics.uncompacted", revisions);
        EtcdOptions options = EtcdOptions.of(List.of(), Map.of("ETCD_AUTO_COMPACTION_RETENTION", retention), true);
        Scene scene = Scene.running("a", "a leader database " + megabytes + "/" + megabytes)
                .with(NextEtcdStart.of(options, 0));

        assertEquals(
                warns,
                find(Kind.NO_COMPACTION, of(scene)).filter(it -> !it.fails()).isPresent());
    }

    @Test
    void aGoodNodeNamesTheMemberThatDiffers() {
        Scene scene = three("voter");
        HealthCheckInput input = input(scene.observation(), scene);

        assertBegins(Kind.DATA_DIFFERS, "etcd", Diagnosis.of(input.with(Comparisons.of("a=1 b=1 c=2"))));
        assertEquals(
                Optional.empty(), find(Kind.DATA_DIFFERS, Diagnosis.of(input.with(Comparisons.of("a=1 b=1 c=1")))));
    }

    @Test
    void aNoteOfAnotherNodeCountsUntilAComparisonRefutesIt() {
        facts = facts.with("stored.differing", Set.of(new MemberId(3)));
        Scene scene = three("voter");
        HealthCheckInput input = input(scene.observation(), scene);

        assertTrue(find(Kind.DATA_DIFFERS, Diagnosis.of(input.with(Comparisons.of("a=1 b=1 c"))))
                .isPresent());
        assertFalse(find(Kind.DATA_DIFFERS, Diagnosis.of(input.with(Comparisons.of("a=1 b=1 c=1"))))
                .isPresent());
    }

    @ParameterizedTest
    @CsvSource({
        "100, false, false, true",
        "900, false, false, false",
        "900, true, false, true",
        "900, false, true, true"
    })
    void aLargeDatabaseIsOnlyComparedWithAReason(int megabytes, boolean isNoted, boolean joins, boolean compared) {
        facts = facts.with("stored.differing", isNoted ? Set.of(new MemberId(3)) : Set.of());
        Scene scene = three("voter database " + megabytes + "/" + megabytes);
        Observation seen = (joins ? scene.nodes("d not-serving") : scene).observation();

        assertEquals(compared, SameDataCheck.worthComparing(input(seen, scene)).isPresent());
    }
}
