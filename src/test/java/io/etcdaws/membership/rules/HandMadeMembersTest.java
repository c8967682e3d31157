package io.etcdaws.membership.rules;

import static io.etcdaws.membership.rules.Decisions.assertDecides;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.health.rules.ClusterVerdict;
import io.etcdaws.health.server.InstanceCardBuilder;
import io.etcdaws.membership.rules.advice.EtcdExitAdvice;
import io.etcdaws.model.OwnMemberFinder;
import io.etcdaws.model.StoppedEtcdExamination;
import io.etcdaws.model.etcd.EtcdExitErrorParser;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Members whose ids, names and URLs were not chosen by etcd-aws. */
class HandMadeMembersTest {
    private static Scene twoClusters(String self, String onA, String onB) {
        return Scene.running(self, "a unasked", "b unasked")
                .members("1 i-0000000a http://localhost:2380")
                .list("ofB", "1 i-0000000b http://localhost:2380")
                .list("grown", "a, c, d")
                .list("renewed", "5 i-0000000a 10.0.0.1")
                .peer("a", onA)
                .peer("b", onB);
    }

    @ParameterizedTest
    @CsvSource({
        "a, leader as 1, 1",
        "b, leader as 1, 1",
        "a, as 1 list grown, 1",
        "a, no-quorum as 1 list grown, 1",
        "a, leader as 5 list renewed, 5"
    })
    void clustersWithEqualIdsAreSplitAndNeitherIsStopped(String self, String onA, int member) {
        Scene scene = twoClusters(self, onA, "leader as 1 list ofB term 9")
                .data("member " + member + " of c1 written-on " + self);

        assertDecides("several-clusters", "refuse", "i-0000000a and i-0000000b run separate clusters", scene);
        assertEquals("Split", ClusterVerdict.of(scene.observation()).state());
    }

    @Test
    void aCopyInOneClusterIsReportedAndLeavesTheClusterKnown() {
        Scene scene = Scene.running("a", "a leader", "b voter", "c voter", "d serving as 3");

        assertEquals(
                "Split: two instances run the same member",
                ClusterVerdict.of(scene.observation()).text());
        assertEquals(3, scene.view().healthyVoters());
    }

    @Test
    void oneEtcdMayAnswerAtSeveralAddresses() {
        Scene scene = Scene.running("a", "a leader, InService running 10.0.1.1")
                .peer("10.0.1.1", "leader as 1")
                .peer("localhost", "leader as 1");

        assertEquals("Serving", ClusterVerdict.of(scene.observation()).state());
    }

    @Test
    void theTagDoesNotVouchForDefaultIds() {
        Scene scene = Scene.of("a").nodes("a not-serving", "b not-serving").tag("cdf818194e3a8c32");

        assertTrue(Gates.asksPeers(scene.data("member 10276657743932975437 of cdf818194e3a8c32 written-on a")));
    }

    @Test
    void aCopyOfAStoppedMemberWithACustomNameNeitherStartsNorCountsAsThatMember() {
        Scene scene = Scene.of("d")
                .nodes("a leader", "b voter", "c not-serving", "d not-serving")
                .member("3 etcd3 10.0.0.3")
                .data("member 3 of c1");

        assertDecides("refuse-copied-data", "refuse", "copied from instance i-0000000c", scene);
        assertEquals(Optional.empty(), OwnMemberFinder.in(scene.view(), scene.observation()));
    }

    @Test
    void anEtcdAtASecondAddressOfThisInstanceIsNoCopy() {
        Scene scene = Scene.running("c", "a leader", "b voter", "c not-serving, InService running 10.0.1.3")
                .member("3 etcd3 10.0.1.3")
                .peer("10.0.1.3", "serving")
                .data("member 3 of c1");

        assertDecides("start-with-own-data", "refuse", "add 10.0.0.3 to etcd's --listen-client-urls", scene);
    }

    @ParameterizedTest
    @CsvSource({"10.0.1.3, 10.0.1.3", "etcd3.example, etcd3.example", "localhost, 10.0.0.3", "10.0.9.9, 10.0.0.3"})
    void aStartWithoutQuorumKeepsAPeerUrlThatMayLeadHere(String listed, String written) {
        Scene scene = Scene.of("c")
                .nodes("a voter holds-data", "b voter not-serving", "c not-serving, InService running 10.0.1.3")
                .member("3 etcd3 http://" + listed + ":2380")
                .data("member 3 of c1");

        assertEquals(
                "[http://" + written + ":2380]",
                Decisions.content(scene.decide()).orElseThrow().ownPeerUrls().toString());
    }

    @Test
    void thePageShowsTheCustomNameOfAnInstancesMember() {
        Scene scene = Scene.running("a", "a serving leader").member("1 etcd1 10.0.0.1");

        assertEquals(
                "etcd1",
                InstanceCardBuilder.of(scene.observation(), OptionalLong.empty(), _ -> Optional.empty())
                        .getFirst()
                        .facts()
                        .get("Member"));
    }

    /** The lines are those of etcd 3.4 and 3.5. */
    @ParameterizedTest
    @CsvSource(delimiterString = " => ", textBlock = """
            2027-01-01 06:20:14.973360 C | pkg/flags: conflicting environment variable "ETCD_NAME" is shadowed by corresponding command-line flag => --name
            {"level":"fatal","msg":"conflicting environment variable is shadowed by corresponding command-line flag","environment-variable":"ETCD_NAME"} => --name
            {"level":"fatal","msg":"conflicting environment variable is shadowed by corresponding command-line flag","environment-variable":"ETCD_DATA_DIR"} => --data-dir
            """)
    void aFlagThatEtcdAlsoGetsAsAVariableIsNamed(String line, String flag) {
        StoppedEtcdExamination exited = new StoppedEtcdExamination(
                Optional.empty(),
                EtcdExitErrorParser.in(List.of(line)),
                Optional.empty(),
                false,
                Optional.empty(),
                Optional.empty(),
                new StoppedEtcdExamination.Notes(0, true, Optional.empty(), false),
                OptionalLong.empty());

        String fix = EtcdExitAdvice.in(
                        Scene.of("a").nodes("a not-serving").observation().with(exited))
                .orElseThrow()
                .fix()
                .toString();

        assertTrue(fix.contains("remove " + flag + " from etcd's unit"), fix);
    }
}
