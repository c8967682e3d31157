package io.etcdaws.it;

import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;

/**
 * Polls every node's etcd several times a second, even if the node is isolated. Records each change of the member list,
 * and which members were healthy before it. It is independent of etcd-aws.
 */
public final class Recorder {
    private static final Duration LIMIT = Duration.ofMillis(800);

    /**
     * How long a voter counts as healthy after a successful poll. etcd-aws probes again right before a change, but
     * cannot notice a fault between that probe and the change.
     */
    private static final Duration MOMENT = Duration.ofMillis(1500);

    /** An entry of the member list. */
    public record Entry(String id, String name, String peerUrl, boolean learner, boolean started) {
        @Override
        public String toString() {
            return (name.isEmpty() ? "unnamed" : name) + " at " + peerUrl + (learner ? ", learner" : "")
                    + (started ? "" : ", not started");
        }
    }

    /** The state that one node's etcd reported. */
    private record Seen(
            String memberId, String clusterId, boolean healthy, long term, long index, Map<String, Entry> members) {}

    /** A change of the member with this id. The kind is its name in the audit log, such as {@code add}. */
    public record Change(String kind, String member) {}

    /**
     * A change of the member list.
     *
     * @param healthy the ids of the members that were healthy shortly before
     * @param live the subset that was healthy in the last poll before the change
     */
    public record Transition(
            Instant at, Map<String, Entry> before, Map<String, Entry> after, Set<String> healthy, Set<String> live) {
        List<Change> changes() {
            List<Change> changes = new ArrayList<>();
            before.values().forEach(was -> {
                Entry is = after.get(was.id());
                if (is == null) {
                    changes.add(new Change("remove", was.id()));
                } else if (was.learner() != is.learner()) {
                    changes.add(new Change(was.learner() ? "promote" : "demote", was.id()));
                } else if (!was.peerUrl().equals(is.peerUrl())) {
                    changes.add(new Change("update", was.id()));
                }
            });
            after.keySet().stream()
                    .filter(id -> !before.containsKey(id))
                    .forEach(id -> changes.add(new Change("add", id)));
            return changes;
        }

        private List<String> violations(Predicate<String> mayLeave) {
            List<String> violations = new ArrayList<>();
            if (!keepsQuorum()) {
                violations.add("healthy voters below quorum by a change: " + this);
            }
            if (after.values().stream().filter(entry -> entry.name().isEmpty()).count() > 1) {
                violations.add("two are joining at once: " + this);
            }
            for (Entry was : before.values()) {
                if (!after.containsKey(was.id()) && live.contains(was.id()) && !mayLeave.test(was.name())) {
                    violations.add("a healthy member was removed: " + was + ", " + this);
                }
            }
            return violations;
        }

        private boolean keepsQuorum() {
            List<Entry> voters =
                    after.values().stream().filter(entry -> !entry.learner()).toList();
            long left = voters.stream()
                    .filter(entry -> healthy.contains(entry.id()) || wasLearner(entry.id()))
                    .count();
            return left > voters.size() / 2;
        }

        /** etcd only promotes a learner that is up to date. A learner's health does not show whether it is. */
        private boolean wasLearner(String id) {
            return before.containsKey(id) && before.get(id).learner();
        }

        @Override
        public String toString() {
            return at + ": " + before.values() + " became " + after.values() + "; healthy before: " + healthy;
        }
    }

    private final List<LabNode> nodes;
    private final Path timeline;
    private final List<Transition> transitions = new ArrayList<>();
    private final Set<String> clusters = new TreeSet<>();
    private final Map<String, Instant> lastHealthy = new HashMap<>();
    private Map<String, Entry> members = Map.of();
    /** The ids of the members that were healthy in the last poll, by their nodes. */
    private Map<String, String> healthyNow = Map.of();

    private long term;
    private long index;
    private String lastRemark = "";

    /** Watches the nodes of a list that may change, and writes each change to the timeline file. */
    Recorder(List<LabNode> nodes, Path timeline) {
        this.nodes = nodes;
        this.timeline = timeline;
    }

    void poll() {
        Map<LabNode, CompletableFuture<Optional<Seen>>> asked = new HashMap<>();
        nodes.forEach(node -> asked.put(node, ask(node)));
        Map<LabNode, Seen> seen = new HashMap<>();
        asked.forEach((node, answer) -> answer.join().ifPresent(found -> seen.put(node, found)));
        take(seen);
    }

    private CompletableFuture<Optional<Seen>> ask(LabNode node) {
        CompletableFuture<Optional<JsonObject>> list = EtcdGateway.ask(node, "cluster/member/list", Map.of(), LIMIT);
        return EtcdGateway.status(node, LIMIT)
                .thenCombine(list, (status, members) -> status.flatMap(one -> members.map(two -> read(one, two))));
    }

    private static Seen read(JsonObject status, JsonObject list) {
        Map<String, Entry> members = new TreeMap<>();
        for (JsonElement element : list.getAsJsonArray("members")) {
            JsonObject member = element.getAsJsonObject();
            Entry entry = new Entry(
                    EtcdGateway.id(member, "ID"),
                    member.has("name") ? member.get("name").getAsString() : "",
                    member.getAsJsonArray("peerURLs").get(0).getAsString(),
                    member.has("isLearner") && member.get("isLearner").getAsBoolean(),
                    member.has("clientURLs"));
            members.put(entry.id(), entry);
        }
        JsonObject header = status.getAsJsonObject("header");
        return new Seen(
                EtcdGateway.id(header, "member_id"),
                EtcdGateway.id(header, "cluster_id"),
                status.has("leader")
                        && EtcdGateway.array(status, "errors").stream().allMatch(Recorder::isNoSpace),
                number(status, "raftTerm"),
                number(status, "raftAppliedIndex"),
                members);
    }

    /** A member with a full database still serves. */
    private static boolean isNoSpace(JsonElement error) {
        return error.getAsString().contains("NOSPACE");
    }

    private static long number(JsonObject json, String key) {
        return json.has(key) ? json.get(key).getAsLong() : 0;
    }

    private synchronized void take(Map<LabNode, Seen> seen) {
        Instant now = Instant.now();
        Map<String, String> healthy = new TreeMap<>();
        seen.forEach((node, one) -> {
            clusters.add(one.clusterId());
            if (one.healthy()) {
                healthy.put(node.id(), one.memberId());
            }
        });
        seen.values().stream()
                .filter(one -> one.healthy() && isNewest(one))
                .max((one, other) -> Long.compare(one.index(), other.index()))
                .ifPresent(newest -> follow(newest, now));
        // Updated after the comparison, because the change itself may have made a member healthy.
        healthy.values().forEach(id -> lastHealthy.put(id, now));
        healthyNow = healthy;
        remark("healthy " + healthy.keySet() + " of " + members.values());
    }

    private boolean isNewest(Seen one) {
        return one.term() > term || (one.term() == term && one.index() >= index);
    }

    private void follow(Seen newest, Instant now) {
        lastHealthy.values().removeIf(at -> !at.isAfter(now.minus(MOMENT)));
        Transition transition = new Transition(
                now, members, newest.members(), Set.copyOf(lastHealthy.keySet()), Set.copyOf(healthyNow.values()));
        if (!members.isEmpty() && !transition.changes().isEmpty()) {
            transitions.add(transition);
        }
        members = newest.members();
        term = newest.term();
        index = newest.index();
    }

    /** Writes a remark into the timeline, such as an injected fault. Unchanged lines are not repeated. */
    public synchronized void remark(String what) {
        if (!what.equals(lastRemark)) {
            lastRemark = what;
            String line = Instant.now() + " " + what + "\n";
            assertDoesNotThrow(() -> Files.writeString(timeline, line, CREATE, APPEND));
        }
    }

    /** The nodes whose etcd was healthy in the last poll. */
    public synchronized Set<String> healthyNodes() {
        return Set.copyOf(healthyNow.keySet());
    }

    /** The member list in the last poll. */
    public synchronized List<Entry> members() {
        return List.copyOf(members.values());
    }

    public synchronized List<Transition> transitions() {
        return List.copyOf(transitions);
    }

    /** Starts again with another cluster. */
    public synchronized void forget() {
        transitions.clear();
        clusters.clear();
        lastHealthy.clear();
        members = Map.of();
        term = 0;
        index = 0;
    }

    /**
     * The violated invariants.
     *
     * @param mayLeave whether a healthy member may leave, because its instance is terminating or lost its disk
     */
    synchronized List<String> violations(Predicate<String> mayLeave) {
        List<String> violations = new ArrayList<>();
        if (clusters.size() > 1) {
            violations.add("several clusters: " + clusters);
        }
        transitions.forEach(transition -> violations.addAll(transition.violations(mayLeave)));
        return violations;
    }
}
