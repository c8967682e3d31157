package io.etcdaws.sandbox;

import io.etcdaws.sandbox.Machine.EtcdState;
import io.etcdaws.view.Card;
import io.etcdaws.view.Card.Move;
import io.etcdaws.view.Event;
import io.etcdaws.view.Headline;
import io.etcdaws.view.Problem;
import io.etcdaws.view.Severity;
import io.etcdaws.view.View;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Stream;

/** The state as the web page shows it. */
final class SightView {
    private static final Problem ALL_LOST = new Problem(
            "all instances with etcd's data are gone", "restore a snapshot on one node; the others join it");

    private final long run = System.currentTimeMillis();
    private Sight sight;
    private Headline headline = Headline.NO_CLUSTER;
    private Instant since = Instant.now();
    private int voters;

    SightView(Sight sight) {
        this.sight = sight;
    }

    synchronized void follow(Sight now, Instant at) {
        sight = now;
        // If no node answers, nobody knows the voters. They are still the same.
        voters = now.members().isEmpty() ? voters : (int) now.voters();
        boolean full = now.nodes().stream().anyMatch(node -> node.report().full());
        Headline next = Headline.of(voters, (int) now.serving(), now.desired(), full);
        if (!next.equals(headline)) {
            headline = next;
            since = at;
        }
    }

    synchronized View view(List<Event> events) {
        return new View(
                "etcd-aws sandbox",
                run,
                System.currentTimeMillis(),
                headline,
                since.toEpochMilli(),
                detail(),
                problems(),
                Stream.concat(
                                sight.nodes().stream().map(this::card),
                                sight.strays().stream().map(SightView::card))
                        .toList(),
                events);
    }

    /** What a node is about to do, or waits for. */
    private String detail() {
        return sight.nodes().stream()
                .flatMap(node -> node
                        .latest()
                        .filter(round -> !round.converged() && !round.why().isEmpty())
                        .map(round ->
                                "Now: " + node.name() + " decided to " + round.what() + ", because " + round.why())
                        .stream())
                .findFirst()
                .orElse("");
    }

    /** Without quorum, a decision only changes if somebody helps. */
    private List<Problem> problems() {
        if (headline.severity() == Severity.BAD && sight.inService() == 0) {
            return List.of(ALL_LOST);
        }
        Stream<Problem> ofNodes = sight.nodes().stream()
                .map(NodeSight::report)
                .flatMap(report -> Stream.concat(
                        report.problems().stream(),
                        report.wayOut().filter(it -> headline.severity() == Severity.BAD).stream()))
                // There is no systemd here.
                .filter(problem -> !problem.fix().contains("systemctl"));
        return Stream.concat(sight.nodes().stream().flatMap(SightView::fault), ofNodes)
                .distinct()
                .toList();
    }

    private static Stream<Problem> fault(NodeSight node) {
        int number = node.instance().number();
        if (node.cutOff()) {
            return Stream.of(
                    new Problem(node.name() + " is isolated", "choose Reconnect on its card, or type: heal " + number));
        }
        return node.machine().filter(EtcdState.HANGS::equals).stream()
                .map(it -> new Problem(
                        "etcd on " + node.name() + " is frozen",
                        "choose More, Resume etcd on its card, or type: resume " + number));
    }

    private Card card(NodeSight node) {
        String lifecycle = node.instance().lifecycle();
        boolean lost = !node.instance().inService() && lifecycle.equals("InService");
        return new Card(
                node.instance().id(),
                node.name(),
                node.instance().zone(),
                node.member().map(MemberSight::role).orElse(sight.members().isEmpty() ? "unknown role" : "no member"),
                health(node),
                severity(node),
                lost ? "lost" : lifecycle,
                lost ? Move.LEAVING : Move.of(lifecycle),
                facts(node));
    }

    private static Card card(MemberSight stray) {
        return new Card(
                stray.id(),
                stray.name(),
                "",
                stray.role(),
                "its instance is gone",
                Severity.BAD,
                "",
                Move.LEAVING,
                Map.of());
    }

    private String health(NodeSight node) {
        if (node.cutOff()) {
            return "isolated";
        }
        return switch (node.machine().orElse(EtcdState.DOWN)) {
            case RUNS -> hasLostQuorum() ? "has no quorum" : node.report().full() ? "refuses writes" : "healthy";
            case HANGS -> "does not answer";
            case DOWN -> "etcd is not running";
        };
    }

    private Severity severity(NodeSight node) {
        boolean mayVote = sight.members().isEmpty()
                ? voters > 0
                : node.member().filter(MemberSight::isVoter).isPresent();
        if (node.serves()) {
            return hasLostQuorum() ? Severity.BUSY : Severity.GOOD;
        }
        return mayVote ? Severity.BAD : Severity.BUSY;
    }

    private boolean hasLostQuorum() {
        return voters > 0 && !sight.hasQuorum();
    }

    private static Map<String, String> facts(NodeSight node) {
        Map<String, String> facts = new LinkedHashMap<>();
        facts.put("Address", node.instance().address());
        Optional.of(node.report().version()).filter(it -> !it.isEmpty()).ifPresent(it -> facts.put("etcd", it));
        if (node.report().bytes() > 0) {
            facts.put("Database", Card.size(node.report().bytes(), OptionalLong.of(Machine.QUOTA_BYTES)));
        }
        return facts;
    }
}
