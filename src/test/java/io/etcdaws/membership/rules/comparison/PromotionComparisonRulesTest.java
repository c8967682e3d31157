package io.etcdaws.membership.rules.comparison;

import static io.etcdaws.Samples.M0;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.etcdaws.Samples;
import io.etcdaws.membership.rules.Decider;
import io.etcdaws.membership.rules.Scene;
import io.etcdaws.membership.rules.decision.Decision;
import io.etcdaws.membership.rules.decision.Rule;
import io.etcdaws.model.ClusterView;
import io.etcdaws.model.DataDirectory.Identity;
import io.etcdaws.model.OwnDataAgreement;
import io.etcdaws.model.OwnDataAgreement.Verdict;
import io.etcdaws.model.PromotionCheckResult;
import io.etcdaws.model.aws.TerminationNotice.Kind;
import io.etcdaws.model.etcd.EtcdVersion;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PromotionComparisonRulesTest {

    private static Scene scene(String b) {
        return Scene.running("a", "a leader", b, "c learner");
    }

    /** One hash for each member. A question mark is a member that gives none. */
    private static PromotionCheckResult compare(Scene scene, String hashes, OwnDataAgreement own) {
        return compare(scene, hashes, own, false);
    }

    /** In an open dispute, one more voter had agreed than there are now. */
    private static PromotionCheckResult compare(Scene scene, String hashes, OwnDataAgreement own, boolean disputed) {
        ClusterView view = scene.view();
        List<MemberDataComparison.Reading> readings = IntStream.range(0, hashes.length())
                .filter(at -> hashes.charAt(at) != '?')
                .mapToObj(at -> MemberDataComparison.Reading.ofHash(
                        view.members().get(at), new EtcdVersion(3, 6), 9, 0, hashes.charAt(at)))
                .toList();
        Witnesses all = Comparisons.of(view.voters(), readings).witnesses();
        Witnesses witnesses = disputed
                ? new Witnesses(
                        all.last().disputed(ClusterView.quorumOf(view.voters().size() + 1)), all.received(), List.of())
                : all;
        return PromotionComparisonRules.after(
                new MemberDataComparison(view.voters(), readings, Map.of(), witnesses),
                view,
                scene.observation(),
                own,
                M0);
    }

    private static Scene leaving(int voters, Kind notice, String lifecycle) {
        String[] nodes = {"a voter, " + lifecycle, "b leader", "c voter", "d voter"};
        return Scene.running("a", Arrays.copyOf(nodes, voters))
                .desired(voters - 1)
                .notice(notice);
    }

    /** This node has the first hash. */
    @ParameterizedTest
    @CsvSource({
        "1111, AGREES, false, false",
        "????, AGREES, false, false",
        "1112, AGREES, false, false",
        "1122, AGREES, false, true",
        "?122, AGREES, false, true",
        "12, AGREES, false, true",
        "122, AGREES, false, true",
        "122, UNKNOWN, true, true",
        "?22, UNKNOWN, true, true",
        "?22, AGREES, false, false",
        "111, UNKNOWN, true, false",
        "122, DIFFERS, false, false",
        "1222, PROVEN_TO_DIFFER, false, false"
    })
    void aVoterStaysUntilAMajorityHasDecidedAboutItsData(
            String hashes, Verdict verdict, boolean disputed, boolean stays) {
        Scene scene = leaving(hashes.length(), Kind.TERMINATING, "Terminating:Wait");
        Identity own = new Identity(Samples.A.id(), scene.view().id());

        PromotionCheckResult check = compare(
                scene, hashes, new OwnDataAgreement(verdict, Optional.of(own), Optional.empty(), List.of()), disputed);

        assertEquals(stays, check.undecided().isPresent());
    }

    @ParameterizedTest
    @CsvSource({
        "TERMINATING, Terminating:Wait, CompareFirst, HoldLifecycle",
        "AT_RISK, InService, CompareFirst, Converged",
        "INTERRUPTED, Terminating:Wait, ChangeMembership, ChangeMembership",
        "TERMINATING, Terminating:Proceed, ChangeMembership, ChangeMembership"
    })
    void onlyAVoterThatCanWaitComparesBeforeItLeavesAndStaysInADispute(
            Kind notice, String lifecycle, String first, String inDispute) {
        Scene scene = leaving(4, notice, lifecycle).tag("c1");

        Decision before = PromotionComparisonRules.compareFirst(scene.decide(), scene.observation(), true);
        Decision after = scene.set("undecided", "a tie").decide();

        assertEquals(first, before.getClass().getSimpleName());
        assertEquals(inDispute, after.getClass().getSimpleName());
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
        PromotionCheckResult check = compare(scene, hashes, OwnDataAgreement.UNKNOWN);
        assertEquals(after, check.disputed().contains(view.members().get(2).id()));
    }

    @ParameterizedTest
    @CsvSource({
        "InService, a b c, WAIT_FOR_OTHERS",
        "Terminating:Wait, a b c, WAIT_FOR_OTHERS",
        "InService, c, WAIT_FOR_OTHERS",
        "Terminating:Wait, c, WAIT_FOR_OTHERS",
        "Terminating:Proceed, c, PROMOTE_LEARNER",
        "Terminating, c, WAIT_FOR_OTHERS",
        "Terminating, a b c, WAIT_FOR_OTHERS",
        "Terminating:Proceed, a b c, PROMOTE_LEARNER",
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
