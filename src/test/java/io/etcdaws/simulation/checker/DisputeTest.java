package io.etcdaws.simulation.checker;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.etcdaws.model.etcd.MemberId;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class DisputeTest {
    /** Each letter is a voter, and stands for its values. A capital letter is a new member, which may have copied them. */
    @ParameterizedTest
    @CsvSource({
        "b,",
        "bb,",
        "bbB,",
        "aab,",
        "aaabA,",
        "aaB,",
        "aaaabcd,",
        "ab, NO_SAFE_REBUILD",
        "abc, NO_SAFE_REBUILD",
        "aabb, NO_SAFE_REBUILD",
        "abA, ONLY_NEW_WITNESSES",
        "abB, ONLY_NEW_WITNESSES",
        "aabAA, ONLY_NEW_WITNESSES"
    })
    void onlyADisputeInWhichNobodyCanBeOutvotedIsExcused(String voters, @Nullable Excuse expected) {
        assertEquals(Optional.ofNullable(expected), of(voters).whyUnsettled());
    }

    @ParameterizedTest
    @CsvSource({"abb, 1,", "abb, 2, ONLY_NEW_WITNESSES", "abbb, 2,"})
    void votersThatHaveLeftDuringATieStillCount(String voters, int side, @Nullable Excuse expected) {
        Dispute now = of(voters);

        assertEquals(
                Optional.ofNullable(expected),
                new Dispute(now.values(), now.witnesses(), Map.of(new MemberId(1), side)).whyUnsettled());
    }

    private static Dispute of(String voters) {
        Map<MemberId, Integer> values = new HashMap<>();
        Map<MemberId, Set<MemberId>> witnesses = new HashMap<>();
        Set<MemberId> old = new HashSet<>();
        for (int i = 0; i < voters.length(); i++) {
            MemberId voter = new MemberId(i + 1);
            values.put(voter, Character.toLowerCase(voters.charAt(i)) - 'a');
            witnesses.put(voter, old);
            if (Character.isLowerCase(voters.charAt(i))) {
                old.add(voter);
            }
        }
        return new Dispute(values, witnesses, Map.of());
    }
}
