package io.etcdaws.membership.rules.marks;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.etcdaws.membership.rules.Decider;
import io.etcdaws.membership.rules.Decisions;
import io.etcdaws.membership.rules.GroupTagRules;
import io.etcdaws.membership.rules.Scene;
import io.etcdaws.model.EarlierStart;
import io.etcdaws.model.Observation;
import io.etcdaws.model.RecordChange;
import io.etcdaws.model.StoppedEtcdExamination;
import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.model.etcd.StartNote;
import io.etcdaws.model.tag.BackupLocationsTag;
import io.etcdaws.model.tag.MemberMark;
import io.etcdaws.platform.config.Defaults;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MarkRulesTest {
    /** Each mark is a node, followed by its text. */
    private static Scene marked(Scene scene, String marks) {
        Stream.of(marks.split("; *", -1)).filter(it -> !it.isEmpty()).forEach(it -> scene.set("marks", it));
        return scene;
    }

    private static String decided(Observation seen, Scene scene) {
        return Decisions.kind(Decider.decide(seen, scene.policy()));
    }

    /** The only member that answers has been down since before this node's first start. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            never-started | ''           | none      | write existing
            never-started | c f0         | none      | wait until safe
            never-started | c f0         | untouched | write existing
            never-started | c f0         | touched   | wait until safe
            never-started | ''           | touched   | wait until safe
            never-started | c c1 3 0     | none      | wait until safe
            never-started | c c1 3 7     | untouched | wait until safe
            never-started | b f0         | none      | write existing
            # The tag says that this cluster was replaced.
            never-started | c c0         | none      | write existing
            unnamed       | c c1 3 0     | none      | wait until safe
            # The node was a founder, or another member, before the cluster has added it.
            unnamed       | c f0         | touched   | write existing
            unnamed       | c c1 9 7     | touched   | write existing
            """)
    void aVoterThatMayHaveRunGivesNoQuorumWithAnEmptyDisk(String listed, String marks, String note, String decision) {
        Scene scene = marked(
                        Scene.of("c")
                                .nodes(
                                        "a voter not-serving",
                                        "b voter no-quorum",
                                        "c voter " + listed + " not-serving"),
                        marks)
                .tag("c1 replaces c0")
                .data("empty");
        var firstStart = new EarlierStart.Founding(
                new StartNote(Optional.of(ClusterId.parseHex("f0")), "", "note"), note.equals("untouched"), false);
        Observation seen = Defaults.of(scene.observation())
                .with("files.earlier.founding", Optional.of(firstStart).filter(_ -> !note.equals("none")))
                .build();

        assertEquals(decision, decided(seen, scene));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            voter never-started | forming f0 | i-0000000c f0
            voter never-started | c1         | i-0000000c c1 3 0
            voter unnamed       | forming f0 | i-0000000c c1 3 0
            learner unnamed     | c1         |
            """)
    void eachVoterIsMarkedBeforeItsFirstStart(String listed, String tag, String mark) {
        Scene scene = Scene.of("c")
                .nodes("a leader", "b voter", "c " + listed + " not-serving")
                .tag(tag);

        Optional<MemberMark> before = new GroupTagRules(scene.observation(), scene.policy()).markBefore(scene.decide());

        assertEquals(Optional.ofNullable(mark), before.map(MemberMark::toString));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            c c1 3 51 | voter not-serving | voter no-quorum | wait until safe
            c c1 3 51 | leader            | voter           | write new
            c c1 3 50 | voter not-serving | voter no-quorum | write existing
            c c1 9 51 | voter not-serving | voter no-quorum | write existing
            c c2 3 51 | voter not-serving | voter no-quorum | write existing
            ''        | voter not-serving | voter no-quorum | write existing
            """)
    void aLogThatEndsBeforeItsMarkWaitsUntilTheOthersHaveQuorum(String marks, String a, String b, String decision) {
        Scene scene = marked(Scene.of("c").nodes("a " + a, "b " + b, "c voter not-serving"), marks)
                .tag("c1")
                .data("member 3 of c1");

        assertEquals(decision, decided(scene.observation().with(StoppedEtcdExamination.ofLog(50)), scene));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            ''                       | InService        | promote c
            b c1 2 7 periodic        | InService        | wait for others
            b c1 2 7                 | InService        | promote c
            b c1 9 7 periodic        | InService        | promote c
            b c1 2 7 periodic        | Terminating:Wait | promote c
            """)
    void aNodeGivesItselfTheVoteOnlyIfNoOtherNodeWould(String marks, String lifecycle, String decision) {
        Scene scene = marked(Scene.running("c", "a leader", "b voter, " + lifecycle, "c learner"), marks)
                .set("overdue", "promote c for 10m");

        Decisions.assertDecides(decision, scene);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            ''                | a leader; b voter; c voter | add http://10.0.0.4:2380 as a voter
            b c1 2 7          | a leader; b voter; c voter | add http://10.0.0.4:2380 as a voter
            b c1 2 7 periodic | a leader; b voter; c voter | add http://10.0.0.4:2380 as a learner
            ''                | a leader                   | add http://10.0.0.4:2380 as a learner
            """)
    void withoutAnyPeriodicModeANodeJoinsAsAVoterIfTheOthersAreAQuorum(String marks, String nodes, String decision) {
        Scene scene = marked(Scene.of("d").nodes(nodes.split("; ")).nodes("d not-serving"), marks);

        Decisions.assertDecides(decision, scene);
    }

    @Test
    void aNotedLocationOfTheBackupShowsPeriodicModeOnNodesWithoutMarks() {
        Scene scene = Scene.of("d").nodes("a leader", "b voter", "c voter", "d not-serving");
        Observation seen = Defaults.of(scene.observation())
                .with("group.record.backups", BackupLocationsTag.parse("i-0000000a=s3://backups"))
                .build();

        assertEquals(
                "add http://10.0.0.4:2380 as a learner",
                Decisions.change(Decider.decide(seen, scene.policy()))
                        .orElseThrow()
                        .toString());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            a | ''               | 9 | 1
            c | ''               | 9 | 3
            c | b c1             | 9 | 3
            c | c c1             | 0 | 1
            # The instances e and f are gone.
            c | a c1; e c1; b c1 | 0 | 2
            c | a c1; e c1; f c1 | 0 | 3
            c | a c1; b c1       | 1 | 3
            c | a c1; b c1       | 0 |
            """)
    void aMarkKeepsItsPlaceOrTakesAFreeOne(String self, String marks, int room, Integer place) {
        Scene scene = marked(Scene.running(self, "a leader", "b voter", "c voter"), marks);
        Observation seen =
                Defaults.of(scene.observation()).with("group.record.room", room).build();
        MemberMark mark = MemberMark.beforeStart(seen.self().id(), ClusterId.parseHex("c1"), Optional.empty());

        assertEquals(
                Optional.ofNullable(place), new MarkRules(seen).toWrite(mark).map(RecordChange::place));
    }
}
