package io.etcdaws.health.server;

import static io.etcdaws.health.server.SampleRounds.ONE_ZONE;
import static io.etcdaws.health.server.SampleRounds.audit;
import static io.etcdaws.health.server.SampleRounds.converged;
import static io.etcdaws.health.server.SampleRounds.failed;
import static io.etcdaws.health.server.SampleRounds.healthy;
import static io.etcdaws.health.server.SampleRounds.inLifecycle;
import static io.etcdaws.health.server.SampleRounds.refused;
import static io.etcdaws.health.server.SampleRounds.serving;
import static io.etcdaws.health.server.SampleRounds.withNotice;
import static io.etcdaws.health.server.SampleRounds.withPeers;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.etcdaws.HandClock;
import io.etcdaws.Samples;
import io.etcdaws.backup.rules.BackupStatus;
import io.etcdaws.health.page.InstanceCard;
import io.etcdaws.health.page.InstanceCard.Move;
import io.etcdaws.health.page.PageHeadline;
import io.etcdaws.health.page.PageView;
import io.etcdaws.health.page.Severity;
import io.etcdaws.health.page.TimelineEvent;
import io.etcdaws.membership.change.ChangeOutcome.Changed;
import io.etcdaws.membership.round.ports.RoundResult;
import io.etcdaws.model.DecisionPolicy.Role;
import io.etcdaws.model.Observation;
import io.etcdaws.model.PeerState;
import io.etcdaws.model.advice.Fix;
import io.etcdaws.model.advice.Problem;
import io.etcdaws.model.aws.TerminationNotice;
import io.etcdaws.model.check.Finding;
import io.etcdaws.platform.config.Defaults;
import io.etcdaws.platform.jobs.OpenConditions;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class NodePageTextsTest {
    private final HandClock clock = new HandClock();
    private final OpenConditions conditions = new OpenConditions();
    private final NodeStatusTracker status = new NodeStatusTracker(clock, "1.2.3", Role.MEMBER, conditions);

    @Test
    void saysHowTheClusterIsAndSinceWhen() {
        assertEquals("Not known yet", view().headline().text());
        ended(converged(healthy()));
        clock.forward(Duration.ofMinutes(1));
        ended(converged(healthy()));
        assertEquals(
                "Degraded: 2 of 3 voters healthy, none can fail",
                view().headline().text());
        assertEquals(Samples.T0.toEpochMilli(), view().since());
    }

    @Test
    void isNeitherGreenNorYellowBeforeTheChecksHaveRunAndShowsWhatTheyFind() {
        List<CompletableFuture<List<Finding>>> runs = new ArrayList<>();
        status.checkWith(Defaults.POLICY.build(), (_, _) -> {
            runs.add(new CompletableFuture<>());
            return runs.getLast();
        });
        ended(converged(withPeers(serving(1), serving(2), serving(3), serving(4, Samples.CLUSTER, true, true))));
        assertEquals(0, runs.size(), "no page is open");
        assertEquals(
                new PageHeadline(Severity.UNCHECKED, "Serving: 3 of 3 voters, one can fail. The checks are running"),
                view().headline());
        assertTrue(status.viewJson(0).contains("\"problems\":[]"));

        runs.getFirst().complete(List.of(fault(Finding.Kind.HOOK_MISSING, "no hook", "add it")));
        assertTrue(status.viewJson(0).contains("Serving, but needs attention"));
        assertEquals(List.of(new Problem("no hook", Fix.of("add it"))), problems());
        assertEquals(1, runs.size());
    }

    @Test
    void saysWhatIsWrongAndHowToFixIt() {
        status.checkWith(Defaults.POLICY.build(), (_, _) -> new CompletableFuture<>());
        ended(converged(withNotice(TerminationNotice.Kind.INTERRUPTED, "EC2 stops it at noon"), ONE_ZONE));
        assertTrue(problems().getFirst().text().startsWith("i-0000000c does not answer"), view()::toString);

        status.problem(Optional.of("etcd.client-port is 0"));
        status.ended(failed(2));

        // After a failed round, it is unknown whether that node is still down.
        List<Problem> problems = problems();
        assertTrue(problems.get(0).text().endsWith("AWS did not answer"), problems::toString);
        assertTrue(problems.get(1).text().endsWith("etcd.client-port is 0"), problems::toString);
        assertTrue(problems.get(2).text().endsWith("EC2 stops it at noon"), problems::toString);
        assertEquals(new Problem("one zone", Fix.of("use two")), problems.get(3));
    }

    @Test
    void aMemberThatHasFailedSinceTheChecksComesBeforeWhatTheyHaveFound() {
        status.checkWith(
                Defaults.POLICY.build(),
                (_, _) -> CompletableFuture.completedFuture(List.of(
                        fault(ONE_ZONE.kind(), "one zone", "use two"),
                        fault(Finding.Kind.NO_CONNECTION, "a has no connection to b", "look"))));
        ended(converged(withPeers(serving(1), serving(2), serving(3)), ONE_ZONE));
        assertEquals(List.of("a has no connection to b", "one zone"), texts());

        ended(converged(withPeers(serving(1), serving(2), new PeerState.NotServing()), ONE_ZONE));

        assertEquals("i-0000000c does not run etcd", texts().getFirst());
        assertEquals(texts().size() - 1, texts().indexOf("one zone"));
        assertEquals(-1, texts().indexOf("a has no connection to b"));
    }

    private static Finding fault(Finding.Kind kind, String text, String fix) {
        return new Finding(kind, Optional.of("etcd"), new Problem(text, Fix.of(fix)), kind.check(), Finding.Rank.FAULT);
    }

    private List<Problem> problems() {
        return view().problems().stream()
                .map(it -> new Problem(it.text(), Fix.from(it.advice())))
                .toList();
    }

    private List<String> texts() {
        return problems().stream().map(Problem::text).toList();
    }

    @Test
    void saysHowToBringBackAClusterThatIsGone() {
        PeerState absent = new PeerState.NotServing();
        Observation nobody = withPeers(absent, absent, absent);
        ended(refused(nobody));
        assertEquals(new PageHeadline(Severity.BAD, "No working cluster found"), view().headline());
        assertEquals(
                new Problem("so it is", Fix.of("start the others")), problems().getFirst());

        ended(refused(withPeers()));
        assertTrue(view().headline().text().startsWith("Unknown: this node reaches no other"), view()::toString);
    }

    @Test
    void theTimelineReportsWhenBackupsFailAndWhenTheyWorkAgain() {
        List<Finding> none = BackupStatus.NOT_CONFIGURED.condition().stream().toList();
        conditions.set("snapshot", none);
        conditions.set("snapshot", none);
        conditions.set("snapshot", List.of());
        String problem = BackupStatus.NOT_CONFIGURED.condition().orElseThrow().message();
        assertEquals(
                List.of(problem, "resolved: " + problem),
                view().events().stream().map(TimelineEvent::text).toList());
    }

    @Test
    void doesNotTakeANodeThatItCannotAskForADeadOne() {
        PeerState rejected = new PeerState.Rejected("its client port is closed");
        ended(converged(withPeers(serving(1), rejected, rejected)));
        assertEquals(
                new PageHeadline(Severity.BUSY, "The cluster has quorum, but this node cannot reach most voters"),
                view().headline());
        assertTrue(problems().stream().noneMatch(it -> it.fix().toString().contains("aws")), view()::toString);
    }

    @Test
    void doesNotSayHowTheClusterIsWhileNoCheckSucceeds() {
        ended(converged(healthy()));
        status.ended(failed(2));
        assertEquals("Unknown: the last round failed", view().headline().text());
        ended(converged(healthy()));
        assertEquals(Samples.T0.toEpochMilli(), view().since());
    }

    @Test
    void showsEachInstanceAndEachMemberWithoutOne() {
        ended(converged(inLifecycle("Terminating:Wait")));
        status.certificates(_ -> Optional.of(Instant.parse("2027-01-31T12:00:00Z")));
        List<InstanceCard> cards = view().cards();
        assertEquals(
                List.of(
                        "leader, healthy, GOOD, LEAVING",
                        "voter, healthy, GOOD, NONE",
                        "voter, does not answer, BAD, NONE",
                        "learner, etcd is not running, BUSY, LEAVING"),
                cards.stream()
                        .map(card -> card.role() + ", " + card.health() + ", " + card.severity() + ", " + card.move())
                        .toList());
        assertEquals("i-0000000a", cards.getFirst().name());
        assertEquals("not started", cards.get(3).facts().get("Progress"));
        assertEquals(
                "{Address=10.0.0.1, etcd=3.5.16, Certificate=until 2027-01-31}",
                "" + cards.getFirst().facts());
        assertEquals(Move.ARRIVING, Move.of("Pending:Wait"));
        assertEquals(Severity.BUSY, view().headline().severity());
    }

    @Test
    void theTimelineReportsEachChangeOnceWithItsRuleAndEvidence() {
        ended(converged(healthy()));
        ended(converged(healthy()));
        long known = view().events().size();
        assertEquals(2, known, "the headline and the decision");

        status.onChangeTried(audit(new Changed(List.of(), "it is removed")));
        ended(refused(inLifecycle("Terminating:Wait"), ONE_ZONE));
        ended(refused(healthy()));

        List<TimelineEvent> events = status.view(known).events();
        assertEquals(
                List.of(
                        "remove i-0000000c: it is removed",
                        "i-0000000a is Terminating:Wait",
                        refused(healthy()).result(),
                        "one zone",
                        "i-0000000a is InService",
                        "resolved: one zone"),
                events.stream().map(TimelineEvent::text).toList());
        assertEquals(
                new Problem("so it is", Fix.of("start the others")), problems().getLast());
        assertEquals("wait-for-quorum", events.get(2).rule());
        assertEquals(
                List.of("so it is", "seen by <script>alert(1)</script>"),
                events.get(2).evidence());
        assertEquals(List.of("To fix: use two"), events.get(3).evidence());
        assertTrue(events.stream().noneMatch(event -> event.evidence().isEmpty()), "each event has evidence");
    }

    private PageView view() {
        return status.view(0);
    }

    private void ended(RoundResult round) {
        status.ended(round);
        conditions.set("rounds", round.conditions());
    }
}
