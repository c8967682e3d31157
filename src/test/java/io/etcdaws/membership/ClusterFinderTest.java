package io.etcdaws.membership;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.membership.ClusterFinder.Disagreeing;
import io.etcdaws.membership.ClusterFinder.Found;
import io.etcdaws.membership.ClusterFinder.Nothing;
import io.etcdaws.membership.ClusterFinder.Quorate;
import io.etcdaws.membership.ClusterFinder.Several;
import io.etcdaws.membership.ClusterFinder.WithoutQuorum;
import io.etcdaws.membership.PeerState.NotServing;
import io.etcdaws.membership.PeerState.Rejected;
import io.etcdaws.membership.PeerState.Silent;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests which member list is trusted. */
class ClusterFinderTest {
    private final Scene scene = Scene.of("d").instances("a", "b", "c").members("a", "b", "c");

    private Found found() {
        return ClusterFinder.find(scene.observation());
    }

    private static List<String> ids(Found found) {
        return assertInstanceOf(Quorate.class, found).view().members().stream()
                .map(member -> member.id().toDecimal())
                .toList();
    }

    @Test
    void findsNothingIfNobodyServesOrHoldsData() {
        scene.peer("a", "not-serving").peer("b", "silent").peer("c", "rejected");
        assertInstanceOf(Nothing.class, found());
    }

    @Test
    void ignoresAnotherClusterOutsideTheGroup() {
        scene.peer("a", "serving no-quorum").peer("10.9.9.9", "serving leader cluster beef as 9");
        assertInstanceOf(WithoutQuorum.class, found());
    }

    @Test
    void aMemberOutsideTheGroupSpeaksForTheGroupsCluster() {
        scene.peer("a", "serving").peer("10.9.9.9", "serving leader as 9");
        assertInstanceOf(Disagreeing.class, found());
    }

    @Test
    void theLeadersListWins() {
        scene.list("stale", "a, b")
                .peer("a", "serving list stale")
                .peer("b", "serving list stale")
                .peer("c", "serving leader");
        assertEquals(List.of("1", "2", "3"), ids(found()));
    }

    @Test
    void aDeposedLeaderHasTheLowerTerm() {
        scene.list("old", "a, b").peer("a", "serving leader list old term 2").peer("c", "serving leader term 3");
        assertEquals(List.of("1", "2", "3"), ids(found()));
    }

    @Test
    void twoLeadersOfOneTermWithDifferentListsAreNotTrusted() {
        scene.list("old", "a, b").peer("a", "serving leader list old term 3").peer("c", "serving leader term 3");
        assertInstanceOf(Disagreeing.class, found());
    }

    @Test
    void aLeaderThatDoesNotListItselfIsNotTrusted() {
        scene.list("none", "").peer("a", "serving leader as 1 list none");
        assertInstanceOf(Disagreeing.class, found());
        scene.list("others", "b").peer("a", "serving leader as 1 list others");
        assertInstanceOf(Disagreeing.class, found());
    }

    @Test
    void aMajorityThatAgreesIsTrustedWithoutTheLeader() {
        scene.peer("a", "silent").peer("b", "serving").peer("c", "serving");
        assertEquals(List.of("1", "2", "3"), ids(found()));
    }

    @Test
    void aMinorityIsNotTrusted() {
        scene.peer("a", "silent").peer("b", "serving").peer("c", "silent");
        assertInstanceOf(Disagreeing.class, found());
    }

    @Test
    void membersThatTellDifferentListsAreNoMajority() {
        scene.list("other", "a, b, c, d unnamed").peer("b", "serving").peer("c", "serving list other");
        assertInstanceOf(Disagreeing.class, found());
    }

    @Test
    void twoListsThatEachHaveTheirMajorityAreNotTrusted() {
        scene.list("alone", "a")
                .peer("a", "serving list alone")
                .peer("b", "serving")
                .peer("c", "serving");
        assertInstanceOf(Disagreeing.class, found());
    }

    @Test
    void oneMemberAtTwoAddressesIsCountedOnce() {
        scene.peer("b", "serving").peer("10.0.7.2", "serving as 2");
        assertInstanceOf(Disagreeing.class, found());
    }

    @Test
    void ignoresTheListsOfLearners() {
        scene.members("a", "b learner", "c learner").peer("b", "serving").peer("c", "serving");
        assertInstanceOf(Disagreeing.class, found());
    }

    @Test
    void listsAreComparedWhateverTheirOrder() {
        List<Member> one = List.of(Lines.member("a"), Lines.member("b"));
        List<Member> other = List.of(Lines.member("b"), Lines.member("a"));
        assertTrue(ClusterFinder.sameMembers(one, other));
        assertFalse(ClusterFinder.sameMembers(one, one.subList(0, 1)));
    }

    @Test
    void twoClustersWithQuorumAreSeveral() {
        scene.peer("a", "serving leader").peer("b", "serving cluster c2");
        Several several = assertInstanceOf(Several.class, found());
        assertTrue(several.serving());
        assertEquals("[c1, c2]", several.ids().toString());
    }

    @Test
    void aClusterWithQuorumCountsBesideOneWithout() {
        scene.peer("a", "serving leader").peer("b", "serving cluster c2 no-quorum");
        assertInstanceOf(Quorate.class, found());
    }

    @Test
    void twoClustersWithoutQuorumAreSeveralToo() {
        scene.peer("a", "serving no-quorum").peer("b", "holds-data cluster c2");
        assertFalse(assertInstanceOf(Several.class, found()).serving());
    }

    @Test
    void withoutQuorumTheListOfTheMemberThatKnowsMostCounts() {
        scene.list("old", "a")
                .peer("a", "serving no-quorum list old term 2 index 90")
                .peer("b", "serving no-quorum term 3 index 10");
        WithoutQuorum without = assertInstanceOf(WithoutQuorum.class, found());
        assertEquals(3, without.view().members().size());
        assertFalse(without.view().healthy(without.view().members().get(0)));
    }

    @Test
    void anotherMemberAtAMembersAddressIsNotThatMember() {
        scene.peer("a", "serving leader").peer("c", "serving as 9");
        assertInstanceOf(NotServing.class, stateOf("3"));
    }

    @Test
    void aMemberWithTwoUrlsServesIfItServesAtOne() {
        scene.members("a", "3 i-0000000c 10.0.0.3,10.0.7.3")
                .peer("a", "serving leader")
                .peer("c", "not-serving")
                .peer("10.0.7.3", "serving");
        assertInstanceOf(PeerState.Serving.class, stateOf("3"));
    }

    @Test
    void aMemberIsAbsentOnlyIfAllItsUrlsRefuse() {
        scene.members("a", "3 i-0000000c 10.0.0.3,10.0.7.3")
                .peer("a", "serving leader")
                .peer("c", "not-serving")
                .peer("10.0.7.3", "rejected");
        assertInstanceOf(Rejected.class, stateOf("3"));
    }

    @Test
    void aRejectionOutweighsSilenceAtAnotherUrl() {
        scene.members("a", "3 i-0000000c 10.0.0.3,10.0.7.3")
                .peer("a", "serving leader")
                .peer("c", "silent")
                .peer("10.0.7.3", "rejected");
        assertInstanceOf(Rejected.class, stateOf("3"));
        assertFalse(Removal.dark(member("3"), view()));
    }

    @Test
    void aMemberThatNobodyAskedIsNotDark() {
        scene.peer("a", "serving leader").peer("b", "serving");
        assertInstanceOf(Silent.class, stateOf("3"));
        assertFalse(Removal.dark(member("3"), view()));
    }

    private ClusterView view() {
        return assertInstanceOf(Quorate.class, found()).view();
    }

    private Member member(String id) {
        return view().members().stream()
                .filter(member -> member.id().toDecimal().equals(id))
                .findFirst()
                .orElseThrow();
    }

    private PeerState stateOf(String id) {
        return view().stateOf(member(id));
    }
}
