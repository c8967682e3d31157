package io.etcdaws.sandbox;

import io.etcdaws.health.page.InstanceCard;
import io.etcdaws.health.page.InstanceCard.Move;
import io.etcdaws.health.page.PageHeadline;
import io.etcdaws.health.page.PageView;
import io.etcdaws.health.page.RecordingView;
import io.etcdaws.health.page.Severity;
import io.etcdaws.health.page.TimelineEvent;
import io.etcdaws.model.advice.Problem;
import io.etcdaws.sandbox.machine.SandboxMachine;
import io.etcdaws.sandbox.machine.SandboxMachine.EtcdState;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The state as the web page shows it. */
final class SandboxView {
    private final long run = System.currentTimeMillis();
    private final RestoreProgress restores;
    private SandboxState state = SandboxState.EMPTY;
    private PageHeadline headline = PageHeadline.NO_CLUSTER;
    private Instant since = Instant.now();
    private Set<String> voters = Set.of();
    private List<Problem.Shown> problems = List.of();
    private String detail = "";
    private Optional<Instant> newestSnapshot = Optional.empty();
    private Optional<RecordingView> recording = Optional.empty();
    private boolean ended;

    SandboxView(RestoreProgress restores) {
        this.restores = restores;
    }

    synchronized void follow(SandboxState now, Optional<Instant> snapshot) {
        if (ended) {
            return;
        }
        state = now;
        newestSnapshot = snapshot;
        // If no node answers, nobody knows the voters. They are still the same.
        if (!now.members().isEmpty()) {
            voters = now.members().stream()
                    .filter(MemberState::isVoter)
                    .map(MemberState::name)
                    .collect(Collectors.toSet());
        }
        SandboxProblems found = new SandboxProblems(now, voters, snapshot.isPresent());
        // The backup outlives the nodes that have reported it.
        recording = latestRecording(found.witnesses()).or(() -> recording.map(RecordingView::outdated));
        Optional<RestoreProgress.Running> restore = restores.running().filter(_ -> !now.hasQuorum());
        if (restore.isPresent()) {
            problems = List.of();
            detail = "Now: " + restore.get().step();
            show(new PageHeadline(Severity.BUSY, "Restoring on " + restore.get().node()));
        } else {
            boolean full = now.nodes().stream().anyMatch(NodeState::isFull);
            problems = found.all(full || hasLostQuorum());
            detail = found.witnesses().flatMap(SandboxView::detail).findFirst().orElse("");
            show(PageHeadline.of(voters.size(), (int) now.serving(), now.desired(), full, !problems.isEmpty()));
        }
    }

    private void show(PageHeadline next) {
        if (!next.equals(headline)) {
            headline = next;
            since = Instant.now();
        }
    }

    /** The machines stop before the page's server does, and that is no outage. */
    synchronized void end() {
        ended = true;
    }

    synchronized PageView view(List<TimelineEvent> events) {
        List<InstanceCard> cards = new ArrayList<>();
        state.nodes().forEach(node -> cards.add(card(node)));
        state.strays().forEach(stray -> cards.add(card(stray)));
        return new PageView(
                "etcd-aws sandbox",
                run,
                System.currentTimeMillis(),
                headline,
                since.toEpochMilli(),
                detail,
                problems,
                cards,
                newestSnapshot.map(Instant::toEpochMilli).orElse(0L),
                recording.orElse(null),
                events);
    }

    /** Of the node that knows the latest changes. */
    private Optional<RecordingView> latestRecording(Stream<NodeState> nodes) {
        long known = recording.map(SandboxView::lastRevision).orElse(0L);
        return nodes.flatMap(node -> Stream.ofNullable(node.status().recording()))
                .filter(it -> known == 0 || lastRevision(it) > 0)
                .max(Comparator.comparingLong(SandboxView::lastRevision));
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
                stray.id(), stray.nodeName(), "", stray.role(), health, Severity.BAD, "", Move.LEAVING, Map.of());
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
        boolean mayVote = state.members().isEmpty() ? !voters.isEmpty() : node.isVoter();
        if (node.serves()) {
            return hasLostQuorum() ? Severity.BUSY : Severity.GOOD;
        }
        return mayVote ? Severity.BAD : Severity.BUSY;
    }

    private boolean hasLostQuorum() {
        return !voters.isEmpty() && !state.hasQuorum();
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
