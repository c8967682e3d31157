package io.etcdaws.membership.rules.comparison;

import static io.etcdaws.Samples.M0;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.membership.rules.Scene;
import io.etcdaws.model.DataDirectory.Identity;
import io.etcdaws.model.OwnDataAgreement.Verdict;
import io.etcdaws.model.check.Finding;
import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.model.etcd.Member;
import io.etcdaws.model.etcd.MemberId;
import io.etcdaws.model.tag.LastAgreement;
import io.etcdaws.model.time.MonotonicTime;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** This node is A. */
class ComparisonFindingsTest {
    private static final Identity OWN = new Identity(new MemberId(1), new ClusterId(0xc1));
    private static final String AGREES = "a=1 b=1 c=1";
    private static final String DIFFERS = "a=2 b=1 c=1";

    private ComparisonFindings findings = ComparisonFindings.NONE;
    private Optional<LastAgreement> record = Optional.empty();
    private MonotonicTime now = M0;

    private Verdict after(String... comparisons) {
        for (String hashes : comparisons) {
            MemberDataComparison comparison = Comparisons.of(hashes, record);
            record = LastAgreement.parse(comparison.agreement().toString());
            now = now.plus(Duration.ofSeconds(30));
            findings = findings.about(OWN, comparison.voters()).after(comparison, now);
        }
        return findings.agreement().about(OWN);
    }

    @Test
    void threeDifferencesInARowAreProof() {
        assertEquals(Verdict.AGREES, after(AGREES));
        MonotonicTime agreed = now;
        assertEquals(Verdict.DIFFERS, after(DIFFERS, DIFFERS));
        assertEquals(Optional.empty(), findings.condition());
        assertEquals(Verdict.PROVEN_TO_DIFFER, after(DIFFERS));
        assertEquals(Optional.of(agreed), findings.agreement().agreedAt());
        assertEquals(
                Finding.Kind.DATA_DIFFERS, findings.condition().orElseThrow().kind());
    }

    @Test
    void anAgreementStartsTheCountAgain() {
        assertEquals(Verdict.DIFFERS, after(DIFFERS, DIFFERS, AGREES, DIFFERS, DIFFERS));
    }

    @Test
    void aComparisonThatDecidesNothingNeitherProvesNorClears() {
        assertEquals(Verdict.DIFFERS, after(DIFFERS, "a=2 b c", "a=2@ b=1 c=1", "a=2 b=1 c", DIFFERS));
        assertEquals(Verdict.PROVEN_TO_DIFFER, after(DIFFERS, "a b=1 c=1"));
    }

    @Test
    void withoutAMajorityThereIsOnlyACondition() {
        assertEquals(Verdict.UNKNOWN, after("a=1 b=2", "a=1 b=2", "a=1 b=2"));
        assertTrue(findings.condition().orElseThrow().message().contains("no majority"));
        findings = findings.about(OWN, List.of(Comparisons.member('a')));
        assertEquals(Optional.empty(), findings.condition());
    }

    @Test
    void aNewMemberThatHasCopiedAWrongLeaderProvesNothing() {
        String copied = "a=1 b=2 d=2";
        assertEquals(Verdict.UNKNOWN, after(AGREES, "a=1 b=2", copied, copied, copied, copied));
        assertTrue(findings.condition().orElseThrow().message().contains("may have copied wrong data"));
    }

    @Test
    void aFounderThatStartsLateProvesNothing() {
        Scene scene = Scene.running("a", "a leader", "b voter", "c voter");
        Member c = Comparisons.member('c');
        List<Member> members = List.of(
                Comparisons.member('a'),
                Comparisons.member('b'),
                new Member(c.id(), c.name(), c.peerUrls(), List.of(), false));
        record = Optional.of(Witnesses.in(
                        scene.observation(),
                        scene.view().withMembers(members, scene.observation().peers()))
                .last());

        assertEquals(Verdict.UNKNOWN, after("a=1 b=2 c=2"));
    }

    @Test
    void itProvesNothingAfterARestartEither() {
        String copied = "a=1 b=2 d=2";
        after(AGREES, copied);

        findings = ComparisonFindings.NONE;

        assertEquals(Verdict.UNKNOWN, after(copied, copied, copied, copied));
    }

    @Test
    void aTieDoesNotBecomeProofBecauseAVoterHasLeft() {
        String left = "a=1 c=2 d=2";
        after("a=1 b=1 c=1 d=1", "a=1 b=1 c=2 d=2");

        findings = ComparisonFindings.NONE;

        assertEquals(Verdict.UNKNOWN, after(left, left, left, left));
        assertTrue(record.orElseThrow().isDisputed());
        assertTrue(findings.condition().orElseThrow().message().contains("other voters have left"));
    }

    @Test
    void aVoterThatReturnsDecidesATie() {
        assertEquals(Verdict.DIFFERS, after("a=1 b=1 c=1 d=1 e=1", "a=2 b=2 c=1 d=1 e", "a=2 b=2 c=1 d=1 e=1"));
        assertFalse(record.orElseThrow().isDisputed());
    }

    @Test
    void membersThatWereOutvotedAreNoWitnessesAfterTheMajorityHasLeft() {
        assertEquals(Verdict.UNKNOWN, after("a=1 b=1 c=1 d=2 e=2", "a=1 d=2 e=2"));
    }

    @Test
    void aNewMemberConfirmsWhatTheOldOnesHaveFound() {
        assertEquals(Verdict.PROVEN_TO_DIFFER, after(AGREES, DIFFERS, "a=2 b=1 d=1", "a=2 b=1 d=1"));
    }

    /** Each row begins after all of A, B and C have agreed. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            a follower returns with the leader's database | a=1 b=2 c; a=1 b=2 c=2+                | UNKNOWN | true
            nobody has seen the dispute before            | a=1 b=2 c=2+                           | UNKNOWN | true
            the copy restarts                             | a=1 b=2 c=2+; a=1 b=2 c=2              | UNKNOWN | true
            a copy and its leader agree alone             | a b=2 c=2+; a=1 b=2 c=2                | UNKNOWN | true
            its metrics cannot be read                    | a=1 b=2 c=2?                           | UNKNOWN | true
            they can be read again                        | a=1 b=2 c=2?; a=1 b=2 c=2              | DIFFERS | false
            a follower returns with its own data          | a=1 b=2 c; a=1 b=2 c=2                 | DIFFERS | false
            a copy has agreed with all voters since       | a=2 b=2 c=2+; a=1 b=2 c=2+             | DIFFERS | false
            the wrong member is the copy                  | a=1+ b=2 c=2                           | DIFFERS | false
            the other side is lost                        | a=2 b=2+ c=1; a=2 b=2+; a=2 b=2+ d=2   | UNKNOWN | true
            an outvoted member is no second side          | a=1 b=1 c=2; a=1 b c=2; a=1 b=1        | AGREES  | false
            only outvoted data is left                    | a=2 b=1 c=1; a=2 d=2                   | DIFFERS | true
            all voters are replaced between comparisons   | a=1 d=1+ e=1+; a=2 d=1+ e=1+           | DIFFERS | false
            """)
    void onlyWitnessesDecide(String what, String comparisons, Verdict verdict, boolean isDisputed) {
        after(AGREES);

        assertEquals(verdict, after(comparisons.split("; ", -1)), what);
        assertEquals(isDisputed, record.orElseThrow().isDisputed(), what);
    }

    @Test
    void aNewProcessReportsADisputeWhoseOtherSideIsGone() {
        after(AGREES, "a=2 b=2+ c=1");
        findings = ComparisonFindings.NONE;

        after("a=2 b=2", "a=2 b=2", "a=2 b=2");

        assertEquals(Optional.of(MemberDataComparison.openDispute()), findings.condition());
    }

    @Test
    void neitherAnAgreementNorARestartChangesTheRecord() {
        after("a=1 b=1+ c=1");
        Optional<LastAgreement> first = record;

        after("a=1 b=1+ c=1", "a=1 b=1+ c", AGREES);

        assertEquals(first, record);
    }

    @Test
    void theProofEndsWithTheMember() {
        after(DIFFERS, DIFFERS, DIFFERS);
        Identity rebuilt = new Identity(new MemberId(9), OWN.cluster());
        assertFalse(findings.agreement().differs(rebuilt));
        assertFalse(findings.agreement().differs(new Identity(OWN.member(), new ClusterId(0xc2))));
        assertEquals(
                Optional.empty(),
                findings.about(rebuilt, Comparisons.of(AGREES).voters()).condition());
    }

    private static Scene scene(int megabytes) {
        String database = " database " + megabytes + "/" + megabytes;
        return Scene.running("b", "a leader" + database, "b voter" + database, "c voter" + database);
    }

    private boolean isDue(Scene scene, long secondsSince, int... served) {
        Set<MemberId> ids = IntStream.of(served).mapToObj(MemberId::new).collect(Collectors.toSet());
        return new ComparisonSchedule(
                        Duration.ofSeconds(30), Duration.ofMinutes(30), M0.minus(Duration.ofSeconds(secondsSince)), ids)
                .isDue(scene.observation(), scene.view(), findings);
    }

    @ParameterizedTest
    @CsvSource({"10, 60", "100, 180", "1000, 1800"})
    void theIntervalGrowsWithTheDatabase(int megabytes, long seconds) {
        assertFalse(isDue(scene(megabytes), seconds - 1, 1, 2, 3));
        assertTrue(isDue(scene(megabytes), seconds, 1, 2, 3));
    }

    @Test
    void comparesInTheNextRoundAfterAChangeOfTheVotersOrUntilThereIsProof() {
        assertTrue(isDue(scene(1000), 27, 1, 2));
        assertTrue(isDue(scene(1000), 27, 1, 2, 3, 4));
        after(DIFFERS);
        assertTrue(isDue(scene(1000), 27, 1, 2, 3));
        assertFalse(isDue(scene(1000), 1, 1, 2, 3));
        after(DIFFERS, DIFFERS);
        assertFalse(isDue(scene(1000), 27, 1, 2, 3));
    }

    @Test
    void asksItsOwnMemberFirstAndNoLearner() {
        Scene scene = scene(10).nodes("d learner");
        assertEquals("bca", Comparisons.letters(ComparisonSchedule.order(scene.observation(), scene.view())));
    }
}
