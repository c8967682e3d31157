package io.etcdaws.membership.rules.comparison;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.etcdaws.membership.rules.comparison.RevisionDrift.Sample;
import io.etcdaws.model.etcd.EtcdVersion;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RevisionDriftTest {

    /** B and C go from revision 50 at index 100 to revision 60 at index 110. */
    @ParameterizedTest
    @CsvSource({
        "100, 50, 110, 60, false",
        "10, 5, 20, 8, false",
        "110, 61, 120, 70, false",
        "100, 900, 110, 910, true",
        "100, 5, 110, 15, true",
        "110, 61, 110, 61, true",
        "0, 900, 0, 910, false"
    })
    void onlyAnImpossibleRevisionIsADrift(
            long index, long revision, long lateIndex, long lateRevision, boolean drifts) {
        List<RevisionDrift.Bounds> all = List.of(
                sound('b'),
                new RevisionDrift.Bounds(
                        Comparisons.member('a'), new Sample(index, revision), new Sample(lateIndex, lateRevision)),
                sound('c'));
        assertEquals(
                Optional.of(Comparisons.member('a')).filter(_ -> drifts),
                RevisionDrift.find(all).map(RevisionDrift::member));
    }

    private static RevisionDrift.Bounds sound(char member) {
        return new RevisionDrift.Bounds(Comparisons.member(member), new Sample(100, 50), new Sample(110, 60));
    }

    @ParameterizedTest
    @CsvSource({"a b=1 c=1, a", "a b=1 c=2, ''", "a b=1 c, ''"})
    void onlyAMajorityWithTheSameHashOutvotesIt(String hashes, String differing) {
        RevisionDrift drift = new RevisionDrift(Comparisons.member('a'), List.of(), "revision 900");
        assertEquals(
                differing,
                Comparisons.letters(drift.addTo(Comparisons.of(hashes), new EtcdVersion(3, 6))
                        .differing()));
    }
}
