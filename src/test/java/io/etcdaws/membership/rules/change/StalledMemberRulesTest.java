package io.etcdaws.membership.rules.change;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.etcdaws.membership.rules.Scene;
import io.etcdaws.model.ClusterView;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StalledMemberRulesTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            # index | the third member     | stalled
            5001    | learner holds-data   | 1
            5001    | voter holds-data     | 1
            5000    | learner holds-data   | 0
            25000   | learner index 100    | 0
            25000   | learner forming      | 0
            25000   | learner not-serving  | 0
            25000   | voter silent         | 0
            """)
    void onlyAMemberThatHoldsALongLogAndDoesNotServeIsStalled(int index, String third, int stalled) {
        ClusterView view = Scene.of("a")
                .nodes("a leader index " + index, "b voter index " + index, "c " + third)
                .observation()
                .clusters()
                .withQuorum()
                .orElseThrow();

        assertEquals(stalled, StalledMemberRules.find(view).size());
    }
}
