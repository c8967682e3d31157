package io.etcdaws.backup.rules;

import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.Samples;
import io.etcdaws.membership.rules.comparison.Comparisons;
import io.etcdaws.membership.rules.comparison.MemberDataComparison;
import io.etcdaws.model.etcd.EtcdVersion;
import io.etcdaws.model.etcd.Member;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SnapshotConfirmationTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            a=1 b=1 c           | Confirmed
            a=1 b=2 c=1         | Confirmed
            a=1 b=1 c d e       | Confirmed
            a=2 b=1 c=1         | Refuted
            a=2 b=2 c=1 d=1 e=1 | Refuted
            a=1 b=2 c           | different data
            a=1 b=1 c=2 d=2     | different data
            a=1 b=1+ c          | no other member gave
            a=1 b=1+ c=1        | Confirmed
            a=2 b=1 c=1+        | different data
            a=1 b c             | no other member gave
            a=2v b=1 c=1        | no other member gave
            a b=1 c=1           | saved it gave no hash
            """)
    void aSecondMemberConfirmsAndOnlyAMajorityRefutes(String hashes, String expected) {
        MemberDataComparison comparison = Comparisons.of(hashes);

        String found = SnapshotConfirmation.of(comparison.voters().getFirst().id(), 20, comparison)
                .toString();

        assertTrue(found.contains(expected), found);
    }

    @ParameterizedTest
    @CsvSource({"14, compacted its history", "15, Confirmed"})
    void hashesConfirmNothingThatWasCompactedSince(long revision, String expected) {
        List<Member> voters = List.of(Samples.A, Samples.B);
        List<MemberDataComparison.Reading> readings = voters.stream()
                .map(it -> MemberDataComparison.Reading.ofHash(it, EtcdVersion.parse("3.6.7"), 20, 15, 1))
                .toList();

        String found = SnapshotConfirmation.of(Samples.A.id(), revision, Comparisons.of(voters, readings))
                .toString();

        assertTrue(found.contains(expected), found);
    }

    @Test
    void theFilesOfAStoppedMemberAreSuspectIfItsLastSnapshotIs() {
        SnapshotProvenance own = SnapshotProvenance.UNKNOWN.savedBy(Samples.A.id());
        SnapshotProvenance other = SnapshotProvenance.UNKNOWN.savedBy(Samples.B.id());

        assertInstanceOf(
                SnapshotConfirmation.Refuted.class,
                SnapshotConfirmation.ofStopped(Samples.A.id(), List.of(other, own.asSuspect(), own)));
        assertInstanceOf(
                SnapshotConfirmation.Unconfirmed.class,
                SnapshotConfirmation.ofStopped(Samples.A.id(), List.of(other.asSuspect(), own, own.asSuspect())));
    }
}
