package io.etcdaws.membership.rules.comparison;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.health.rules.Diagnoses;
import io.etcdaws.health.rules.Diagnosis;
import io.etcdaws.health.rules.HealthCheckInput;
import io.etcdaws.membership.rules.Scene;
import io.etcdaws.model.ClusterView;
import io.etcdaws.model.check.HealthCheckName;
import io.etcdaws.model.etcd.MemberId;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MemberDataComparisonTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            a=1 b=1 c=1         | abc | '' | ''
            a=2 b=1 c=1         | bc  | a  | ''
            a=1 b=1 c           | ab  | '' | ''
            a=1 b=2 c           | ''  | '' | ab
            a=1 b=2 c=3         | ''  | '' | abc
            a=1 b=2             | ''  | '' | ab
            a=2@ b=1 c=1        | bc  | '' | ''
            a=2v b=1 c=1        | bc  | '' | ''
            a=2v b=1v c=1       | bc  | a  | ''
            a=1 b=1 c=2 d=2     | ''  | '' | abcd
            a=2 b=1 c=1 d e     | ''  | '' | abc
            a=2 b=2 c=1 d=1 e=1 | cde | ab | ''
            """)
    void onlyAMajorityOfAllVotersSaysWhoDiffers(String hashes, String majority, String differing, String disputing) {
        MemberDataComparison comparison = Comparisons.of(hashes);
        assertEquals(majority, Comparisons.letters(comparison.majority()));
        assertEquals(differing, Comparisons.letters(comparison.differing()));
        assertEquals(disputing, Comparisons.letters(comparison.disputing()));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            a=1 b=1 c=1  | true  | 3 of 3 voters were compared, and agree at revision 20
            a=1 b=1 c=2  | false | the data of i-0000000c differs from that of the majority (i-0000000a, i-0000000b)
            a=1 b=2 c=3  | false | the data of i-0000000a differs from that of i-0000000b and of i-0000000c, and no majority
            a=1 b=1 c=2 d e | false | the data of i-0000000c differs from that of i-0000000a, i-0000000b, and no majority
            a=1 b=1 c    | false | not all voters could be compared
            a=1 b=1 c=2v | false | not all voters could be compared
            """)
    void doctorNamesTheMemberAndPassesOnlyIfAllWereCompared(String hashes, boolean holds, String finding) {
        Diagnosis diagnosis = Diagnosis.of(Diagnoses.input(Scene.running("a", "a leader", "b voter", "c voter"))
                .with(Comparisons.of(hashes))
                .with(new HealthCheckInput.DoctorFacts(
                        Optional.empty(), Optional.empty(), Optional.empty(), Optional.empty(), Optional.empty())));

        assertEquals(holds, diagnosis.passed().containsKey(HealthCheckName.SAME_DATA));
        assertTrue(Diagnoses.textOf(HealthCheckName.SAME_DATA, diagnosis).startsWith(finding), diagnosis::toString);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            3 | a=1 b=1     | true
            3 | a=1 b=2     | false
            3 | a=1 b       | false
            3 | a=1 b=1 c=1 | false
            2 | a=1 b=1     | true
            0 | a=1 b=1     | true
            0 | a=1 b=1 c=1 | false
            """)
    void theAlarmEndsWhenAMemberHasGoneAndTheOthersAgree(long named, String hashes, boolean ends) {
        MemberDataComparison comparison = Comparisons.of(hashes);
        ClusterView three =
                Scene.running("a", "a leader corrupt", "b voter", "c voter").view();
        ClusterView now = comparison.voters().size() == 3
                ? three
                : Scene.running("a", "a leader corrupt", "b voter").view();
        CorruptAlarmVoters alarm = CorruptAlarmVoters.NONE.observed(three).observed(now);
        assertEquals(
                ends, alarm.end(Set.of(new MemberId(named)), now, comparison).isPresent());
    }
}
