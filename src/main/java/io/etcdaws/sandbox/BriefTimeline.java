package io.etcdaws.sandbox;

import io.etcdaws.sandbox.machine.NodeNews;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Tells only how etcd starts and how the members change, in the words of the nodes' logs. */
final class BriefTimeline {
    /** The first start of each of these kinds is shown in full. */
    private static final List<String> KINDS_OF_START = List.of("form-new-cluster", "join-cluster");

    private static final Pattern FINDING = Pattern.compile("group \\S+ has .*|\\S+ at \\S+ \\(.*|this node has .*");
    private static final Pattern DECISION =
            Pattern.compile("decided to (?<what>.+?): (?<why>.+?)(\\. .*)? \\(rule (?<rule>\\S+)\\).*");

    /** etcd has confirmed the last decision. */
    private static final String DONE = "done: ";

    private static final Pattern LIFECYCLE_AND_IDS = Pattern.compile(
            " \\((Pending|InService|Terminating)[^)]*\\)|, cluster \\p{XDigit}+$|(?<=serves) cluster \\p{XDigit}+");

    private final Consumer<String> event;
    private final Consumer<List<String>> details;
    private final Set<String> booted = new HashSet<>();
    private final Set<String> shownInFull = new HashSet<>();

    /** By node, what one-shot mode has logged since etcd last started. */
    private final Map<String, List<String>> onceLogs = new HashMap<>();

    private final Map<String, Decision> lastOfPeriodicMode = new HashMap<>();
    private SandboxState before = SandboxState.EMPTY;
    private String leader = "";

    private record Decision(String what, String why, String rule) {
        static Optional<Decision> in(String message) {
            return Optional.of(DECISION.matcher(message))
                    .filter(Matcher::matches)
                    .map(it -> new Decision(it.group("what"), it.group("why"), it.group("rule")));
        }

        @Override
        public String toString() {
            return "decided to " + what + ": " + why;
        }
    }

    BriefTimeline(Consumer<String> event, Consumer<List<String>> details) {
        this.event = event;
        this.details = details;
    }

    void follow(List<NodeNews> news, SandboxState now) {
        tellLaunches(now);
        news.forEach(this::tellStart);
        news.forEach(this::tellChanges);
        tellLeader(now);
        if (now.converged() && !before.converged()) {
            event.accept("healthy: " + SandboxTimeline.count(now.voters(), "voter"));
        }
        before = now;
    }

    private void tellLaunches(SandboxState now) {
        List<String> booting = now.nodes().stream()
                .filter(node -> node.etcd().isPresent())
                .map(node -> node.instance().id())
                .filter(booted::add)
                .toList();
        if (!booting.isEmpty()) {
            event.accept("the group has launched " + String.join(", ", booting));
        }
    }

    private void tellLeader(SandboxState now) {
        for (NodeState node : now.find("leader")) {
            if (!leader.equals(node.instance().id())) {
                leader = node.instance().id();
                event.accept(leader + " is the leader");
            }
        }
    }

    private void tellStart(NodeNews news) {
        List<String> log = onceLogs.computeIfAbsent(news.id(), _ -> new ArrayList<>());
        news.once().stream().map(NodeNews::messageOf).forEach(log::add);
        if (news.peersFile().isEmpty()) {
            return;
        }
        onceLogs.remove(news.id());
        List<Decision> decisions = log.stream()
                .flatMap(line -> Decision.in(line).stream())
                .distinct()
                .toList();
        List<String> kinds = decisions.stream()
                .map(Decision::rule)
                .filter(KINDS_OF_START::contains)
                .toList();
        if (shownInFull.addAll(kinds)) {
            event.accept(news.id() + " asks etcd-aws how to start etcd:");
            details.accept(Stream.of(
                            Stream.of("$ java -jar etcd-aws.jar --once"),
                            findings(log),
                            decisions.stream().map(Decision::toString),
                            Stream.of("$ cat etcd-peers"),
                            news.peersFile().stream())
                    .flatMap(lines -> lines)
                    .toList());
        } else {
            List<String> steps =
                    decisions.stream().map(Decision::what).distinct().toList();
            event.accept(news.id() + " starts etcd; --once decided to " + String.join(", and to ", steps));
        }
    }

    /** The latest finding about each subject, before the first decision. */
    private static Stream<String> findings(List<String> log) {
        Map<String, String> bySubject = new LinkedHashMap<>();
        log.stream()
                .takeWhile(line -> Decision.in(line).isEmpty())
                .filter(line -> FINDING.matcher(line).matches())
                .map(line -> LIFECYCLE_AND_IDS.matcher(line).replaceAll(""))
                .forEach(line -> bySubject.put(line.substring(0, line.indexOf(' ')), line));
        return bySubject.values().stream();
    }

    private void tellChanges(NodeNews news) {
        for (String line : news.periodic()) {
            String message = NodeNews.messageOf(line);
            Decision.in(message).ifPresent(decision -> lastOfPeriodicMode.put(news.id(), decision));
            Decision made = message.startsWith(DONE) ? lastOfPeriodicMode.remove(news.id()) : null;
            if (made != null) {
                event.accept("periodic mode on " + news.id() + " " + made);
            }
        }
    }
}
