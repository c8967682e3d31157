package io.etcdaws.membership.rules;

import static io.etcdaws.membership.rules.Decisions.assertDecides;
import static io.etcdaws.membership.rules.Decisions.assertFile;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.membership.rules.decision.Decision;
import io.etcdaws.membership.rules.marks.MarkRules;
import io.etcdaws.model.EarlierStart;
import io.etcdaws.model.GroupRecord;
import io.etcdaws.model.Observation;
import io.etcdaws.model.RecordChange;
import io.etcdaws.model.etcd.StartNote;
import io.etcdaws.model.tag.FoundersTag;
import io.etcdaws.platform.config.Defaults;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FounderRulesTest {
    private static final String RULE = "form-new-cluster";
    private static final String BEGUN = "has begun to form cluster";

    private static Scene stopped(String self, String instances) {
        return Scene.of(self)
                .nodes(Stream.of(instances.split(" "))
                        .map(it -> it + " not-serving")
                        .toArray(String[]::new));
    }

    private static String tagBefore(Scene scene) {
        return new GroupTagRules(scene.observation(), scene.policy())
                .tagBefore(scene.decide())
                .map(it -> it.tag().toString())
                .orElse("none");
    }

    /** Returns the record after this node has formed its cluster. */
    private static GroupRecord writtenBy(Scene scene) {
        GroupTagRules rules = new GroupTagRules(scene.observation(), scene.policy());
        RecordChange list = RecordChange.of(rules.foundersBefore(scene.decide()).orElseThrow());
        RecordChange mark = new MarkRules(scene.observation())
                .toWrite(rules.markBefore(scene.decide()).orElseThrow())
                .orElseThrow();
        return GroupRecord.in(Map.of(list.keyBeside("key"), list.value(), mark.keyBeside("key"), mark.value()), "key");
    }

    private static String announcement() {
        return tagBefore(stopped("a", "a b c"));
    }

    @Test
    void theTagAnnouncesAClusterOnceAndNamesTheOneThatItReplaces() {
        assertTrue(announcement().matches("forming [0-9a-f]+"), announcement());
        assertEquals("none", tagBefore(stopped("b", "a b c").tag(announcement())));
        assertEquals(
                "forming f277d8757b7224cc replaces c1",
                tagBefore(stopped("a", "a b c").tag("c1").set("force-empty-cluster", "c1")));
    }

    @ParameterizedTest
    @CsvSource({"b, a b c, true", "b, a b c d, true", "d, a b c d, false", "d, c d e, false", "c, c d e, false"})
    void onlyAFounderFormsTheAnnouncedCluster(String self, String instances, boolean forms) {
        Scene scene = stopped(self, instances).tag(announcement());
        if (forms) {
            assertFile("a b c", scene);
        } else {
            assertDecides(RULE, "wait until safe", BEGUN, scene);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "b, b c d, a b c, true",
        "b, b c, a b c, true",
        "b, b c d, a, true",
        "d, b c d, a b c, false",
        "c, c d e, a b c, false",
        "b, b c d, b c d, false"
    })
    void theListBesideTheTagSuppliesLostFoundersButProvesNothing(
            String self, String instances, String listed, boolean forms) {
        Scene scene = stopped(self, instances).tag(announcement());
        FoundersTag list = writtenBy(stopped(listed.substring(0, 1), listed)).founders();
        Observation seen = Defaults.of(scene.observation())
                .with("group.record.founders", list)
                .build();

        Decision decision = Decider.decide(seen, scene.policy());

        if (forms) {
            assertEquals(
                    assertInstanceOf(
                                    Decision.WritePeersFile.class,
                                    stopped(self, "a b c").decide())
                            .content(),
                    assertInstanceOf(Decision.WritePeersFile.class, decision).content());
        } else {
            assertEquals("wait until safe", Decisions.kind(decision));
        }
    }

    @Test
    void aFlagThatHasGivenUpAClusterDoesNotGiveUpItsReplacement() {
        Scene scene = stopped("a", "a b c").tag("forming c2 replaces c1").set("force-empty-cluster", "c1");

        assertDecides(RULE, "wait until safe", "--force-empty-cluster c2", scene);
        assertTrue(tagBefore(scene.set("force-empty-cluster", "c2")).endsWith(" replaces c2 c1"));
    }

    @ParameterizedTest
    @CsvSource({
        "empty, true, false, write new",
        "empty, false, true, wait until safe",
        "unknown, true, true, write new",
        "unknown, true, false, write existing",
        "unknown, false, true, write existing"
    })
    void aFounderStartsAgainOnlyIfItsEtcdHasNotRun(String data, boolean untouched, boolean recent, String decided) {
        Scene scene = stopped("a", "a b c").tag(announcement()).data(data).set("peers-file", "true");
        var founding = new EarlierStart.Founding(new StartNote(Optional.empty(), "", "note"), untouched, recent);
        Observation seen = Defaults.of(scene.observation())
                .with("files.earlier.founding", Optional.of(founding))
                .build();

        assertEquals(decided, Decisions.kind(Decider.decide(seen, scene.policy())));
    }

    @ParameterizedTest
    @CsvSource({
        "b, none, write new",
        "a, none, wait until safe",
        "a, untouched, write new",
        "a, touched, wait until safe",
        "b, touched, wait until safe"
    })
    void aFounderThatHasBegunNeedsItsNoteToBeginAgain(String begun, String note, String decided) {
        Scene scene = stopped("a", "a b c").tag(announcement()).data("empty");
        var founding =
                new EarlierStart.Founding(new StartNote(Optional.empty(), "", "note"), note.equals("untouched"), false);
        Observation seen = Defaults.of(scene.observation())
                .with("group.record.marks", writtenBy(stopped(begun, "a b c")).marks())
                .with("files.earlier.founding", Optional.of(founding).filter(_ -> !note.equals("none")))
                .build();

        assertEquals(decided, Decisions.kind(Decider.decide(seen, scene.policy())));
    }

    @Test
    void anEtcdThatWaitsForAClusterThatWasGivenUpUnderItsAnnouncedIdHoldsNobodyBack() {
        String announced = announcement().replace("forming ", "");
        Scene first = stopped("a", "a b c")
                .peer("c", "forming cluster f2")
                .tag(announcement())
                .set("force-empty-cluster", announced);
        String replacement = tagBefore(first);

        assertTrue(replacement.endsWith(" replaces " + announced), replacement);
        assertFile(
                "a b c", stopped("b", "a b c").peer("c", "forming cluster f2").tag(replacement));
    }

    @Test
    void aRefusedTagStopsANewClusterButNoJoin() {
        assertDecides(
                RULE,
                "refuse",
                "autoscaling:CreateOrUpdateTags",
                stopped("a", "a").set("tag-refused", "1s"));
        Scene joins = Scene.of("b").nodes("a leader", "b not-serving").set("tag-refused", "1s");
        assertInstanceOf(Decision.ChangeMembership.class, joins.decide());
        assertEquals("none", tagBefore(joins));
    }

    @ParameterizedTest
    @CsvSource({
        "'', empty, c1",
        "forming f0, empty, c1",
        "forming c1 replaces c0, empty, c1 replaces c0",
        "forming c2 replaces c1, empty, none",
        "c2, empty, none",
        "'', member 9 of c9 written-on b, none"
    })
    void oneShotModeTagsTheClusterThatServesUnlessAnotherMayBeTheGroups(String tag, String data, String written) {
        Scene scene = Scene.of("b").nodes("a leader", "b not-serving").data(data);

        assertEquals(written, tagBefore(tag.isEmpty() ? scene : scene.tag(tag)));
    }
}
