package io.etcdaws.membership;

import static io.etcdaws.membership.Decisions.assertDecides;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests joining as a learner while another learner exists. */
class JoiningTest {
    @ParameterizedTest
    @CsvSource({
        "serving, serving, InService, promote d, wait for others",
        // The learner cannot reach a quorum.
        "serving, no-quorum, InService, wait for others, wait for others",
        // The learner has left the group, so it is removed.
        "serving, serving, running outside 1h 9, remove d, remove d",
        // Only one of three voters is healthy, and a promotion would enlarge the quorum.
        "no-quorum, serving, InService, wait for others, wait for others"
    })
    void onlyTheOneShotModePromotesALearnerAndOnlyOneOfTheGroupThatServes(
            String others, String learner, String instance, String once, String periodic) {
        Scene scene = Scene.of("e")
                .nodes(
                        "a leader",
                        "b voter " + others,
                        "c voter " + others,
                        "d learner " + learner + ", " + instance,
                        "e not-serving")
                .set("join-as", "learner");
        assertDecides(once, scene);
        assertDecides(periodic, scene.periodic());
    }
}
