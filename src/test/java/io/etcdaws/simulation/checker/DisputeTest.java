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
        "abA, NO_SAFE_REBUILD",
        "abB, NO_SAFE_REBUILD",
        "aabAA, NO_SAFE_REBUILD"
    })
    void onlyADisputeInWhichNobodyCanBeOutvotedIsExcused(String voters, @Nullable Excuse expected) {
        assertEquals(Optional.ofNullable(expected), of(voters).whyUnsettled());
    }

    @ParameterizedTest
    @CsvSource({"abb, 3,", "abb, 4, NO_SAFE_REBUILD", "abbb, 5,"})
    void votersThatHaveLeftDuringATieStillCount(String voters, int mostVoters, @Nullable Excuse expected) {
        Dispute now = of(voters);

        assertEquals(
                Optional.ofNullable(expected), new Dispute(now.values(), now.witnesses(), mostVoters).whyUnsettled());
    }

    private static Dispute of(String voters) {
        Map<MemberId, Integer> values = new HashMap<>();
        Set<MemberId> old = new HashSet<>();
        for (int i = 0; i < voters.length(); i++) {
            MemberId voter = new MemberId(i + 1);
            values.put(voter, Character.toLowerCase(voters.charAt(i)) - 'a');
            if (Character.isLowerCase(voters.charAt(i))) {
                old.add(voter);
            }
        }
        return new Dispute(values, old, 0);
    }
}
