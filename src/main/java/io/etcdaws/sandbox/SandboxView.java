package io.etcdaws.sandbox;

import io.etcdaws.health.page.InstanceCard;
import io.etcdaws.health.page.InstanceCard.Move;
import io.etcdaws.health.page.PageHeadline;
import io.etcdaws.health.page.PageView;
import io.etcdaws.health.page.RecordingView;
import io.etcdaws.health.page.Severity;
import io.etcdaws.health.page.TimelineEvent;
import io.etcdaws.model.advice.Fix;
import io.etcdaws.model.advice.Problem;
import io.etcdaws.sandbox.machine.SandboxMachine;
import io.etcdaws.sandbox.machine.SandboxMachine.EtcdState;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The state as the web page shows it. */
final class SandboxView {
    private static final Problem ALL_LOST = new Problem(
            "all instances with etcd's data are gone", Fix.of("restore a snapshot on one node; the others join it"));

    private final long run = System.currentTimeMillis();
    private SandboxState state = SandboxState.EMPTY;
    private PageHeadline headline = PageHeadline.NO_CLUSTER;
    private Instant since = Instant.now();
    private int voters;

    synchronized void follow(SandboxState now) {
        state = now;
        // If no node answers, nobody knows the voters. They are still the same.
        voters = now.members().isEmpty() ? voters : (int) now.voters();
        boolean full = now.nodes().stream().anyMatch(NodeState::isFull);
        boolean problem = now.nodes().stream()
                .anyMatch(node -> !node.status().conditions().isEmpty());
        PageHeadline next = PageHeadline.of(voters, (int) now.serving(), now.desired(), full, problem);
        if (!next.equals(headline)) {
            headline = next;
            since = Instant.now();
        }
    }

    synchronized PageView view(List<TimelineEvent> events) {
        List<InstanceCard> cards = new ArrayList<>();
        state.nodes().forEach(node -> cards.add(card(node)));
        state.strays().forEach(stray -> cards.add(card(stray)));
        String detail =
                state.nodes().stream().flatMap(SandboxView::detail).findFirst().orElse("");
        long now = System.currentTimeMillis();
        return new PageView(
                "etcd-aws sandbox",
                run,
                now,
                headline,
                since.toEpochMilli(),
                detail,
                problems().stream().map(it -> it.shown(null, null)).toList(),
                cards,
                recording(),
                events);
    }

    /** Of the node that knows the latest changes. */
    private @Nullable RecordingView recording() {
        return state.nodes().stream()
                .flatMap(node -> Stream.ofNullable(node.status().recording()))
                .max(Comparator.comparingLong(SandboxView::lastRevision))
                .orElse(null);
    }

    private static long lastRevision(RecordingView recording) {
        return Stream.ofNullable(recording.spans())
                .flatMap(List::stream)
                .mapToLong(RecordingView.Span::lastRevision)
                .max()
                .orElse(0);
    }

    /** What a node is about to do, or waits for. */
    private static Stream<String> detail(NodeState node) {
        return node.latest().stream()
                .filter(round -> !round.converged() && !round.why().isEmpty())
                .map(round -> "Now: " + node.name() + " decided to " + round.what() + ", because " + round.why());
    }

    /** Without quorum, a decision only changes if somebody helps. */
    private List<Problem> problems() {
        if (headline.severity() == Severity.BAD && state.inService() == 0) {
            return List.of(ALL_LOST);
        }
        Stream<Problem> ofNodes =
                state.nodes().stream().flatMap(node -> node.status().problems(headline.severity() == Severity.BAD));
        return Stream.concat(state.nodes().stream().flatMap(SandboxView::fault), ofNodes)
                .distinct()
                .toList();
    }

    private static Stream<Problem> fault(NodeState node) {
        int number = node.instance().number();
        if (node.isolated()) {
            return Stream.of(new Problem(
                    node.name() + " is isolated", Fix.of("choose Reconnect on its card, or type: heal " + number)));
        }
        return node.etcd().filter(EtcdState.HANGS::equals).stream()
                .map(_ -> new Problem(
                        "etcd on " + node.name() + " is frozen",
                        Fix.of("choose More, Resume etcd on its card, or type: resume " + number)));
    }

    private InstanceCard card(NodeState node) {
        String lifecycle = node.instance().lifecycle();
        return new InstanceCard(
                node.instance().id(),
                node.name(),
                node.instance().zone(),
                node.member()
                        .map(MemberState::role)
                        .orElse(state.members().isEmpty() ? "unknown role" : "not a member"),
                health(node),
                severity(node),
                node.isLost() ? "lost" : lifecycle,
                node.isLost() ? Move.LEAVING : Move.of(lifecycle),
                facts(node));
    }

    private static InstanceCard card(MemberState stray) {
        String health = "its instance is gone";
        return new InstanceCard(
                stray.id(), stray.name(), "", stray.role(), health, Severity.BAD, "", Move.LEAVING, Map.of());
    }

    private String health(NodeState node) {
        if (node.isolated()) {
            return "isolated";
        }
        return switch (node.etcd().orElse(EtcdState.DOWN)) {
            case RUNS -> hasLostQuorum() ? "has no quorum" : node.isFull() ? "refuses writes" : "healthy";
            case HANGS -> "does not answer";
            case DOWN -> "etcd is not running";
        };
    }

    private Severity severity(NodeState node) {
        boolean mayVote = state.members().isEmpty() ? voters > 0 : node.isVoter();
        if (node.serves()) {
            return hasLostQuorum() ? Severity.BUSY : Severity.GOOD;
        }
        return mayVote ? Severity.BAD : Severity.BUSY;
    }

    private boolean hasLostQuorum() {
        return voters > 0 && !state.hasQuorum();
    }

    private static Map<String, String> facts(NodeState node) {
        Map<String, String> facts = new LinkedHashMap<>();
        facts.put("Address", node.instance().address());
        node.etcdStatus().ifPresent(etcd -> {
            facts.put("etcd", etcd.version());
            facts.put("Database", InstanceCard.size(etcd.dbSize(), OptionalLong.of(SandboxMachine.QUOTA_BYTES)));
        });
        return facts;
    }
}
