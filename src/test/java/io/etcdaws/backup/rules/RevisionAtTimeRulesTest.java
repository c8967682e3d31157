package io.etcdaws.backup.rules;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.etcdaws.model.etcd.RevisionTimeEvidence;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The time is second 100, and now is second 1000. {@code 5 by 90} was reached by then, {@code 5 until 110} not passed. 0 stands for none. */
class RevisionAtTimeRulesTest {
    private static List<RevisionTimeEvidence> evidence(String facts) {
        return Stream.of(facts.split("; ", -1))
                .map(it -> it.split(" ", -1))
                .map(it -> new RevisionTimeEvidence(
                        it[1].equals("by") ? RevisionTimeEvidence.Side.REACHED : RevisionTimeEvidence.Side.NOT_PASSED,
                        Long.parseLong(it[0]),
                        Instant.ofEpochSecond(Long.parseLong(it[2]))))
                .toList();
    }

    private static RevisionAtTimeRules proof(List<RevisionTimeEvidence> evidence) {
        return RevisionAtTimeRules.of(Instant.ofEpochSecond(100), evidence, Instant.ofEpochSecond(1000));
    }

    @ParameterizedTest
    @CsvSource({
        "both sides, 5 by 90; 5 until 110, 5",
        "the very instant, 5 by 100; 5 until 100, 5",
        "the record ends, 5 by 90; 5 until 99, 0",
        "the record begins, 5 by 101; 5 until 110, 0",
        "the next one was only seen later, 5 by 90; 6 by 110; 6 until 120, 0",
        "another recorder was a little faster, 5 by 90; 5 until 101; 6 by 100; 6 until 110, 6",
        "a snapshot is dated early, 5 by 90; 5 until 110; 6 by 20; 6 until 1000, 0",
        "a change is dated late, 5 by 90; 5 until 900; 9 by 200, 0",
        "a change is dated in the future, 5 by 90; 5 until 3700, 0",
        "the cluster went back, 9 by 50; 4 until 70; 9 until 110, 0"
    })
    void aTimeNeedsUndisputedEvidenceFromBothSides(String situation, String facts, long revision) {
        assertEquals(revision, proof(evidence(facts)).revision().orElse(0L), situation);
    }

    @ParameterizedTest
    @CsvSource({
        "4 by 10; 5 by 80; 5 until 90; 7 by 120; 8 by 120; 8 until 130; 9 by 140; 9 until 150, 5, 8",
        "5 by 80; 9 until 1000, 5, 0",
        "5 by 120; 5 until 130, 0, 5"
    })
    void namesTheNearestMoments(String facts, long before, long after) {
        RevisionAtTimeRules proof = proof(evidence(facts));
        assertEquals(before, proof.before().map(RevisionTimeEvidence::revision).orElse(0L));
        assertEquals(after, proof.after().map(RevisionTimeEvidence::revision).orElse(0L));
    }

    @ParameterizedTest
    @CsvSource({
        "one after the other, 5 by 10; 6 by 200; 7 by 201, 5",
        "a busy watch, 5 by 100; 6 by 101; 7 by 101, 5",
        "read late or after a step of the clock, 5 by 10; 6 by 200; 7 by 200, 0",
        "a hole, 5 by 10; 7 by 200, 0"
    })
    void theTimesOfAnEarlierVersionCountUnlessTheyLookLate(String situation, String seen, long revision) {
        assertEquals(
                revision,
                proof(ChangeFileTimeBounds.ofEarlierVersion(evidence(seen)))
                        .revision()
                        .orElse(0L),
                situation);
    }
}
