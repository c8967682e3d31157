package io.etcdaws.membership.rules.comparison;

import static io.etcdaws.Samples.M0;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.etcdaws.membership.rules.Decider;
import io.etcdaws.membership.rules.Scene;
import io.etcdaws.membership.rules.decision.Decision;
import io.etcdaws.membership.rules.decision.Rule;
import io.etcdaws.model.ClusterView;
import io.etcdaws.model.PromotionCheckResult;
import io.etcdaws.model.etcd.EtcdVersion;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PromotionComparisonRulesTest {

    private static Scene scene(String b) {
        return Scene.running("a", "a leader", b, "c learner");
    }

    /** One hash for each of A, B and the learner. */
    @ParameterizedTest
    @CsvSource({
        "111, false, false",
        "212, false, true",
        "112, false, true",
        "21?, false, true",
        "???, false, false",
        "2?2, true, true",
        "111, true, false"
    })
    void aLearnerIsNoWitnessAndOnlyHashesBeginOrEndADispute(String hashes, boolean before, boolean after) {
        Scene scene = before ? scene("b voter").disputed("c") : scene("b voter");
        ClusterView view = scene.view();
        List<MemberDataComparison.Reading> readings = IntStream.range(0, 3)
                .filter(at -> hashes.charAt(at) != '?')
                .mapToObj(at -> MemberDataComparison.Reading.ofHash(
                        view.members().get(at), new EtcdVersion(3, 6), 9, 0, hashes.charAt(at)))
                .toList();
        PromotionCheckResult check = PromotionComparisonRules.after(
                new MemberDataComparison(view.voters(), readings, Map.of()), view, scene.observation(), M0);
        assertEquals(after, check.disputed().contains(view.members().get(2).id()));
    }

    @ParameterizedTest
    @CsvSource({
        "InService, a b c, WAIT_FOR_OTHERS",
        "Terminating:Wait, a b c, PROMOTE_LEARNER",
        "InService, c, WAIT_FOR_OTHERS",
        "Terminating:Wait, c, WAIT_FOR_OTHERS",
        "Terminating:Proceed, c, PROMOTE_LEARNER",
        "Terminating, c, WAIT_FOR_OTHERS",
        "Terminating, a b c, PROMOTE_LEARNER",
        "Warmed:Pending, c, WAIT_FOR_OTHERS"
    })
    void aDisputedLearnerWaitsUnlessTheQuorumNeedsIt(String lifecycle, String disputed, Rule rule) {
        Scene scene = scene("b voter, " + lifecycle).disputed(disputed.split(" "));
        assertEquals(
                rule,
                Decider.decide(scene.observation(), scene.policy()).reason().rule());
    }

    @ParameterizedTest
    @CsvSource({"true, CompareFirst", "false, ChangeMembership"})
    void aVoteWaitsForAComparisonIfEtcdHasHashes(boolean hasHashes, String kind) {
        Scene scene = scene("b voter");
        Decision vote = Decider.decide(scene.observation(), scene.policy());
        assertEquals(
                kind,
                PromotionComparisonRules.compareFirst(vote, scene.observation(), hasHashes)
                        .getClass()
                        .getSimpleName());
    }
}
