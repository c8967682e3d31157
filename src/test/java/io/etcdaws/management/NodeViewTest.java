package io.etcdaws.management;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.HandClock;
import io.etcdaws.Samples;
import io.etcdaws.etcd.ChangeOutcome.Changed;
import io.etcdaws.membership.Address;
import io.etcdaws.membership.Backups;
import io.etcdaws.membership.Condition;
import io.etcdaws.membership.Notice;
import io.etcdaws.membership.PeerState;
import io.etcdaws.membership.Policy.Role;
import io.etcdaws.view.Answer;
import io.etcdaws.view.Card;
import io.etcdaws.view.Card.Move;
import io.etcdaws.view.Event;
import io.etcdaws.view.Mood;
import io.etcdaws.view.Problem;
import io.etcdaws.view.View;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class NodeViewTest {
    private final HandClock clock = new HandClock();
    private final Status status = new Status(clock, "1.2.3", Role.MEMBER);

    @Test
    void saysHowTheClusterIsAndSinceWhen() {
        assertEquals("Not known yet", view().answer().text());
        status.ended(Sights.round(1, Sights.healthy(), Sights.converged()));
        clock.forward(Duration.ofMinutes(1));
        status.ended(Sights.round(2, Sights.healthy(), Sights.converged()));
        assertEquals(
                "Degraded: 2 of 3 voters healthy, none can fail",
                view().answer().text());
        assertEquals(Samples.T0.toEpochMilli(), view().since());
    }

    @Test
    void saysWhatIsWrongAndHowToFixIt() {
        Notice notice = new Notice(Notice.Kind.INTERRUPTED, "EC2 stops it at noon");
        status.ended(Sights.round(
                1,
                Sights.observation("InService", Optional.of(notice), Sights.peers()),
                Sights.converged(),
                new Condition(Condition.Kind.FEW_ZONES, "one zone", "use two")));
        assertTrue(view().problems().get(1).fix().contains("--instance-id i-0000000c"), view()::toString);
        status.problem(Optional.of("etcd.client-port is 0"));
        status.ended(Sights.failed(2));

        // After a failed round, it is unknown whether that node is still down.
        List<Problem> problems = view().problems();
        assertEquals(new Problem("one zone", "use two"), problems.get(0));
        assertTrue(problems.get(1).text().endsWith("AWS did not answer"), problems::toString);
        assertTrue(problems.get(2).text().endsWith("etcd.client-port is 0"), problems::toString);
        assertTrue(problems.get(3).text().endsWith("EC2 stops it at noon"), problems::toString);
    }

    @Test
    void saysHowToBringBackAClusterThatIsGone() {
        PeerState absent = new PeerState.NotServing();
        Map<Address, PeerState> nobody = Map.of(Samples.address(2), absent, Samples.address(3), absent);
        status.ended(Sights.round(1, Sights.observation("InService", Optional.empty(), nobody), Sights.refusal()));
        assertEquals(new Answer(Mood.BAD, "No working cluster found"), view().answer());
        assertEquals(
                new Problem("so it is", "start the others"), view().problems().get(0));

        status.ended(Sights.round(1, Sights.observation("InService", Optional.empty(), Map.of()), Sights.refusal()));
        assertTrue(view().answer().text().startsWith("Not known: this node reaches no other"), view()::toString);
    }

    @Test
    void theTimelineReportsWhenBackupsFailAndWhenTheyWorkAgain() {
        status.backups(Backups.NOT_CONFIGURED);
        status.backups(Backups.NOT_CONFIGURED);
        status.backups(new Backups(Optional.of("s3://backups"), Optional.empty(), Optional.empty()));
        String problem = Backups.NOT_CONFIGURED.condition().orElseThrow().message();
        assertEquals(
                List.of(problem, "solved: " + problem),
                view().events().stream().map(Event::text).toList());
    }

    @Test
    void doesNotTakeANodeThatItCannotAskForADeadOne() {
        PeerState rejected = new PeerState.Rejected("its client port is closed");
        status.ended(Sights.round(
                1,
                Sights.observation(
                        "InService",
                        Optional.empty(),
                        Map.of(
                                Samples.address(1),
                                Sights.serving(1),
                                Samples.address(2),
                                rejected,
                                Samples.address(3),
                                rejected)),
                Sights.converged()));
        assertEquals(new Answer(Mood.BUSY, "Has quorum, but this node reaches too few of the voters"), view().answer());
        assertTrue(view().problems().stream().noneMatch(it -> it.fix().contains("aws")), view()::toString);
    }

    @Test
    void doesNotSayHowTheClusterIsWhileNoCheckSucceeds() {
        status.ended(Sights.round(1, Sights.healthy(), Sights.converged()));
        status.ended(Sights.failed(2));
        assertEquals("Unknown: the last round failed", view().answer().text());
        status.ended(Sights.round(3, Sights.healthy(), Sights.converged()));
        assertEquals(Samples.T0.toEpochMilli(), view().since());
    }

    @Test
    void showsEachInstanceAndEachMemberWithoutOne() {
        status.ended(Sights.round(
                1, Sights.observation("Terminating:Wait", Optional.empty(), Sights.peers()), Sights.converged()));
        status.certificates(address -> Optional.of(Instant.parse("2027-01-31T12:00:00Z")));
        List<Card> cards = view().cards();
        assertEquals(
                List.of(
                        "leader, healthy, GOOD, LEAVING",
                        "voter, healthy, GOOD, NONE",
                        "voter, does not answer, BAD, NONE",
                        "learner, not started, etcd is not running, BUSY, LEAVING"),
                cards.stream()
                        .map(card -> card.role() + ", " + card.health() + ", " + card.mood() + ", " + card.move())
                        .toList());
        assertEquals("i-0000000a", cards.get(0).name());
        assertEquals(
                "{Address=10.0.0.1, etcd=3.5.16, Certificate=until 2027-01-31}",
                "" + cards.get(0).facts());
        assertEquals(Move.ARRIVING, Move.of("Pending:Wait"));
        assertEquals(Mood.BUSY, view().answer().mood());
    }

    @Test
    void theTimelineReportsEachChangeOnceWithItsRuleAndEvidence() {
        status.ended(Sights.round(1, Sights.healthy(), Sights.converged()));
        status.ended(Sights.round(2, Sights.healthy(), Sights.converged()));
        long known = view().events().size();
        assertEquals(2, known, "the answer and the decision");

        status.changed(Sights.audit(new Changed(List.of(), "it is removed")));
        Condition alert = new Condition(Condition.Kind.FEW_ZONES, "one zone", "use two");
        status.ended(Sights.round(
                3, Sights.observation("Terminating:Wait", Optional.empty(), Sights.peers()), Sights.refusal(), alert));
        status.ended(Sights.round(4, Sights.healthy(), Sights.refusal()));

        List<Event> events = status.view(known).events();
        assertEquals(
                List.of(
                        "remove i-0000000c: it is removed",
                        "i-0000000a is Terminating:Wait",
                        Sights.refusal().summary(),
                        "one zone",
                        "i-0000000a is InService",
                        "solved: one zone"),
                events.stream().map(Event::text).toList());
        assertEquals(
                new Problem("so it is", "start the others"), view().problems().get(0));
        assertEquals("wait-for-quorum", events.get(2).rule());
        assertEquals(
                List.of("so it is", "seen by <script>alert(1)</script>"),
                events.get(2).evidence());
        assertEquals(List.of("To fix: use two"), events.get(3).evidence());
        assertTrue(events.stream().noneMatch(event -> event.evidence().isEmpty()), "each event has evidence");
    }

    private View view() {
        return status.view(0);
    }
}
