package io.etcdaws.membership.rules.data;

import static io.etcdaws.membership.rules.Decisions.assertDecides;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.membership.rules.ConditionDetector;
import io.etcdaws.membership.rules.Gates;
import io.etcdaws.membership.rules.Scene;
import io.etcdaws.membership.rules.decision.Decision;
import io.etcdaws.membership.rules.decision.Rule;
import io.etcdaws.model.ObservationText;
import io.etcdaws.model.aws.TerminationNotice;
import io.etcdaws.model.check.Finding;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests what a node does with a tag or a note that it cannot read. */
class UnknownTagFormatRulesTest {
    private static final String RULE = "refuse-unknown-format";

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            # No cluster forms, and no node joins or replaces its member.
            once    | a not-serving; b not-serving           | empty
            once    | a not-serving; b leader                | empty
            once    | a voter not-serving; b leader; c voter | empty
            # The tag may say that this data was replaced.
            once    | a not-serving; b not-serving           | member 1 of c1 written-on a
            once    | a voter not-serving; b voter no-quorum | member 1 of c1 written-on a
            once    | a not-serving; b leader                | member 9 of c1 written-on a
            # Periodic mode changes neither the tag nor the members.
            settled | a leader; b voter                      | member 1 of c1 written-on a
            """)
    void refusesATagOfALaterVersion(String mode, String nodes, String data) {
        Scene scene = Scene.of("a").set("mode", mode).nodes(nodes.split("; ")).data(data);

        assertDecides(RULE, "refuse", "tag is \"c1 v2\"", scene.tag("c1 v2"));
        assertDecides(RULE, "refuse", "install that version", scene.tag("forming c2 replaces c1 v2"));
        assertDecides(RULE, "refuse", "cannot read", scene.tag("c1 v2").set("force-empty-cluster", "c1 v2"));
    }

    @Test
    void aMemberReturnsToItsServingClusterAndReportsTheTag() {
        Scene scene = Scene.of("a").nodes("a voter not-serving", "b leader", "c voter");
        scene.data("member 1 of c1 written-on a").tag("c1 v2");

        assertDecides("continue-as-member", "write new", "is a member", scene);
        List<String> reported = ConditionDetector.of(scene.observation(), scene.policy()).stream()
                .filter(condition -> condition.kind() == Finding.Kind.TAG_DIFFERS)
                .map(Finding::message)
                .toList();
        assertEquals(List.of("the group's tag is \"c1 v2\", which this version of etcd-aws cannot read"), reported);
    }

    @Test
    void aTerminatingMemberStillLeavesSoThatNoDeadVoterRemains() {
        Scene scene = Scene.running("c", "a leader", "b voter", "c voter, Terminating:Wait");
        assertDecides("remove c", scene.tag("c1 v2").desired(2).notice(TerminationNotice.Kind.TERMINATING));
    }

    @Test
    void ownDataDoesNotStartWithoutPeersIfTheTagOrTheNoteCannotBeRead() {
        assertEquals(Optional.empty(), withoutPeers("member 1 of c1 written-on a", "c1 v2"));
        assertEquals(
                Optional.of(Rule.REFUSE_UNKNOWN_FORMAT),
                withoutPeers("member 1 of c1 unreadable-note", "c1")
                        .map(decision -> decision.reason().rule()));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            # The data may be a copy.
            a not-serving; b not-serving           | member 1 of c1 | c1
            a voter not-serving; b leader; c voter | member 1 of c1 | c1
            # The note may say that the data is elsewhere.
            a voter not-serving; b leader; c voter | empty          | c1
            # A restore neither moves the data nor gets a confirmation.
            a not-serving; b not-serving           | member 1 of c1 | restoring c2 on i-0000000b replaces c1
            """)
    void refusesANoteOfALaterVersion(String nodes, String data, String tag) {
        Scene scene = Scene.of("a").nodes(nodes.split("; ")).tag(tag).data(data + " unreadable-note");
        assertDecides(
                RULE, "refuse", "etcd-aws-instance in etcd's data directory contains \"i-0000000a 1 c1 v2\"", scene);
    }

    @Test
    void aTerminatingNodeNeitherStartsNorGivesUpDataWithAnUnreadableNote() {
        Scene scene = Scene.of("a").nodes("a not-serving, Terminating:Wait").desired(1);
        scene.data("member 1 of c1 unreadable-note").periodic().notice(TerminationNotice.Kind.TERMINATING);
        assertDecides("hold terminating", scene);
    }

    @Test
    void writesNoTagThatItCannotRead() {
        Scene scene = Scene.of("a").nodes("a not-serving").set("force-empty-cluster", "v2");
        assertDecides("form-new-cluster", "refuse", "the id of the lost cluster", scene);
    }

    @Test
    void quotesOnlyThePrintableStartOfDamagedContent() {
        String quoted = ObservationText.quoted("a\0\nb" + "x".repeat(5000));
        assertTrue(quoted.matches("\"a[?][?]bx{252}[.]{3}\""), quoted);
    }

    private static Optional<Decision.AboutPeersFile> withoutPeers(String data, String tag) {
        Scene scene = Scene.of("a").nodes("a not-serving").data(data).tag(tag);
        return Gates.withoutPeers(scene.set("peers-file", "true")).decide();
    }
}
