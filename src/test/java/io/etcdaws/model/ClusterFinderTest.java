package io.etcdaws.model;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.membership.rules.Lines;
import io.etcdaws.membership.rules.Scene;
import io.etcdaws.membership.rules.change.DeadMemberRemovalRules;
import io.etcdaws.model.FoundClusters.Kind;
import io.etcdaws.model.etcd.Member;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests which member list is trusted. */
class ClusterFinderTest {
    private final Scene scene = Scene.of("d").instances("a", "b", "c").members("a", "b", "c");

    private FoundClusters found(String peers) {
        scene.list("none", "").list("a", "a").list("b", "b").list("ab", "a, b").list("abcd", "a, b, c, d unnamed");
        return scene.peers(peers).observation().clusters();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            nobody has data       | a not-serving, b silent, c rejected   | NOTHING                | []
            a foreign cluster     | a no-quorum, f leader cluster c2 as 9 | NO_QUORUM              | [c1]
            an own member outside | a serving, f leader as 9              | NO_RELIABLE_LIST       | [c1]
            both have quorum      | a leader, b cluster c2                | SEVERAL_WITH_QUORUM    | [c1, c2]
            one has quorum        | a leader, b cluster c2 no-quorum      | QUORUM                 | [c1]
            neither has quorum    | a no-quorum, b holds-data cluster c2  | SEVERAL_WITHOUT_QUORUM | [c1, c2]
            """)
    void findsTheClustersOfTheGroup(String situation, String peers, Kind kind, String ids) {
        assertEquals(kind, found(peers).kind(), situation);
        assertEquals(ids, found(peers).ids().toString(), situation);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            the leader                    | a list ab, b list ab, c leader
            the leader of the later term  | a leader list ab term 2, c leader term 3
            a majority without the leader | a silent, b serving, c serving
            """)
    void trustsTheListOf(String source, String peers) {
        ClusterView view = found(peers).withQuorum().orElseThrow();
        assertEquals(Stream.of("a", "b", "c").map(Lines::member).toList(), view.members(), source);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            two leaders of one term that differ | a leader list ab term 3, c leader term 3
            a leader that lists nobody          | a leader as 1 list none
            a leader that does not list itself  | a leader as 1 list b
            a minority                          | a silent, b serving, c silent
            members that differ                 | b serving, c list abcd
            two majorities                      | a list a, b serving, c serving
            one member at two addresses         | b serving, 10.0.7.2 as 2
            """)
    void doesNotTrustTheListOf(String source, String peers) {
        assertEquals(Kind.NO_RELIABLE_LIST, found(peers).kind(), source);
    }

    @Test
    void ignoresTheListsOfLearners() {
        scene.members("a", "b learner", "c learner");
        assertEquals(Kind.NO_RELIABLE_LIST, found("b serving, c serving").kind());
    }

    @Test
    void listsAreComparedWhateverTheirOrder() {
        List<Member> one = List.of(Lines.member("a"), Lines.member("b"));
        assertTrue(ClusterFinder.sameMembers(one, List.of(one.get(1), one.get(0))));
        assertFalse(ClusterFinder.sameMembers(one, one.subList(0, 1)));
    }

    @Test
    void withoutQuorumTheListOfTheMemberThatKnowsMostCounts() {
        FoundClusters found = found("a no-quorum list a term 2 index 90, b no-quorum term 3 index 10");
        ClusterView view = found.withoutQuorum().orElseThrow();
        assertEquals(3, view.members().size());
        assertFalse(view.healthy(view.members().getFirst()));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            # Another member answers at its address.
            c   | c serving as 9            | NotServing | true
            # It was not probed.
            c   | b serving                 | Silent     | false
            c,f | c not-serving, f serving  | Serving    | false
            c,f | c not-serving, f rejected | Rejected   | false
            c,f | c silent, f rejected      | Rejected   | false
            """)
    void aMemberIsUnresponsiveOnlyIfItIsAbsentAtAllItsUrls(
            String urls, String peers, String state, boolean unresponsive) {
        scene.members("a", "b", "3 i-0000000c " + urls);
        ClusterView view = scene.peers("a leader, " + peers).view();
        Member member = view.members().get(2);
        assertEquals(state, view.stateOf(member).getClass().getSimpleName());
        assertEquals(unresponsive, DeadMemberRemovalRules.isUnresponsive(member, view));
    }
}
