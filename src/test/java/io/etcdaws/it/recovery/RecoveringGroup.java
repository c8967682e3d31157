package io.etcdaws.it.recovery;

import static io.etcdaws.it.RecordingTest.assertSays;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.etcdaws.backup.snapshot.SnapshotRepository;
import io.etcdaws.backup.store.SnapshotStore;
import io.etcdaws.it.EtcdGateway;
import io.etcdaws.it.KeyClient;
import io.etcdaws.it.LabGroup;
import io.etcdaws.it.LabNode;
import io.etcdaws.it.LiveGroup;
import io.etcdaws.it.ProgramLogs;
import io.etcdaws.it.RestoringTest;
import io.etcdaws.model.ClusterTag;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.awaitility.Awaitility;

/** A group with automatic recovery, as its operator and its applications see it. */
public final class RecoveringGroup {
    private final LiveGroup live;
    private final SnapshotStore store;
    private final Map<String, Instant> acknowledged = new ConcurrentHashMap<>();
    private final AtomicInteger keys = new AtomicInteger();

    /** Forms the cluster, and waits for its backup. */
    public RecoveringGroup(LiveGroup live, SnapshotStore store) {
        this.live = live;
        this.store = store;
        live.formed().withoutInvariants();
        RestoringTest.awaitTag(live.group());
        Awaitility.await("the first snapshot")
                .until(() -> !SnapshotRepository.of(store, live.group().name())
                        .catalog()
                        .readable()
                        .isEmpty());
    }

    LiveGroup live() {
        return live;
    }

    public LabNode node(int index) {
        return live.running().get(index);
    }

    /** Tries to write a new key, and returns whether etcd has acknowledged it. */
    boolean write(LabNode node) {
        String key = "key-" + keys.incrementAndGet();
        boolean done = EtcdGateway.put(node, key, new byte[] {1}, Duration.ofSeconds(3));
        if (done) {
            acknowledged.put(key, Instant.now());
        }
        return done;
    }

    /** An operator has accepted the loss of the writes so far. */
    void forgetWrites() {
        acknowledged.clear();
    }

    /** Writes a key that every member has, and waits for a later sign of life. */
    public void writeAndAwaitSign() {
        Awaitility.await("a write").until(() -> write(node(0)));
        LabGroup.awaitMembers(live.running());
        awaitSignAfter(Instant.now().plusSeconds(1));
    }

    /** A sign's name begins with its time. */
    void awaitSignAfter(Instant time) {
        String name = time.toString().replace(":", "");
        Awaitility.await("a sign of life after " + time)
                .until(() -> !store.listAfter("@alive/" + live.group().name() + "/", name, 1)
                        .isEmpty());
    }

    public void replace(List<LabNode> lost) {
        lost.forEach(live::terminate);
        lost.forEach(_ -> live.join());
    }

    /** Leaves it to the emulated group to terminate these nodes, and to launch others. */
    void awaitReplacementOf(List<LabNode> failed) {
        Awaitility.await("the group to replace its instances").until(() -> {
            live.group().advance().forEach(live::join);
            live.running().stream().filter(it -> live.lifecycle(it).isEmpty()).forEach(live::terminate);
            return failed.stream().noneMatch(live.running()::contains);
        });
    }

    String tag() {
        return Objects.requireNonNull(live.group().cloud().tags().get("etcd-aws:cluster-id"));
    }

    /** Fails if any node begins a restore within this time. */
    void assertNoRestoreFor(Duration time) {
        String before = tag();
        assertFalse(ClusterTag.parse(before).forming(), before);
        Awaitility.await("no restore")
                .failFast(() -> !tag().equals(before))
                .during(time)
                .until(() -> true);
    }

    /** Waits until {@code status} reports a problem with this text, and returns that problem. */
    JsonObject awaitProblem(LabNode node, String text) {
        Awaitility.await("'" + text + "' on " + node.id()).untilAsserted(() -> assertSays(page(node, "/status"), text));
        JsonObject status = status(node);
        return status.getAsJsonArray("problems").asList().stream()
                .filter(it -> it.toString().contains("the automatic recovery")
                        && it.toString().contains(text))
                .findFirst()
                .orElseThrow(() -> new AssertionError("no '" + text + "' in " + status))
                .getAsJsonObject();
    }

    /** Runs the first command that a problem advises, and returns its output. */
    static String runAdvice(LabNode node, JsonObject problem, String... more) {
        String command = problem.getAsJsonArray("advice").asList().stream()
                .map(JsonElement::getAsJsonObject)
                .filter(step -> step.has("command"))
                .findFirst()
                .orElseThrow()
                .get("command")
                .getAsString();
        String arguments = command.substring("etcd-aws ".length()) + " " + String.join(" ", more);
        return node.run(arguments.strip().split(" ", -1)).succeeded();
    }

    public void awaitRestored() {
        LabGroup.awaitMembers(live.running());
        RestoringTest.awaitTag(live.group());
    }

    /** Checks that each node has every write that was acknowledged before this time, and that there was one. */
    public void assertHasWritesUntil(Instant time) {
        List<String> promised = acknowledged.keySet().stream()
                .filter(key -> Objects.requireNonNull(acknowledged.get(key)).isBefore(time))
                .toList();
        assertFalse(promised.isEmpty(), "no write before " + time);
        for (LabNode node : live.running()) {
            Set<String> present = KeyClient.keysIn(new KeyClient(node).all()).keySet();
            assertEquals(
                    List.of(),
                    promised.stream().filter(key -> !present.contains(key)).toList(),
                    "lost on " + node.id());
        }
    }

    /** Waits for the recovery, checks that all its reports agree and that its promise holds, and returns the record of {@code status}. */
    JsonObject assertRecoveredFrom(String source, LabNode reporting) {
        awaitRestored();
        JsonObject recovery = status(reporting).getAsJsonObject("recovery");
        assertEquals(source, recovery.get("source").getAsString());
        Instant completeUntil = time(recovery, "completeUntil");
        assertHasWritesUntil(completeUntil);
        String data = "revision " + recovery.get("revision") + " from ";
        String loss = "Writes since " + completeUntil + " may be lost";
        String text = reporting.run("status").stdout();
        assertSays(text, "Recovered automatically at " + time(recovery, "at"), data, loss);
        assertFalse(audits().isEmpty(), "no audit line");
        audits().forEach(line -> assertSays(line, data, loss));
        double unproven = (double)
                Duration.between(completeUntil, time(recovery, "lostAt")).toSeconds();
        Awaitility.await("the metrics").untilAsserted(() -> {
            assertEquals(
                    List.of((double) time(recovery, "at").getEpochSecond()), metric(reporting, "timestamp_seconds"));
            assertEquals(List.of(unproven), metric(reporting, "unproven_seconds{source=\"" + source + "\"}"));
        });
        assertEquals(
                List.of(), log().filter(line -> line.contains("Waiting 15 s")).toList());
        return recovery;
    }

    static JsonObject status(LabNode node) {
        return JsonParser.parseString(node.run("status", "--output", "json").stdout())
                .getAsJsonObject();
    }

    static Instant time(JsonObject recovery, String field) {
        return Instant.parse(recovery.get(field).getAsString());
    }

    private Stream<String> log() {
        return live.group().nodes().stream().flatMap(ProgramLogs::messages);
    }

    private List<String> audits() {
        return ProgramLogs.audits(live.group().nodes()).stream()
                .map(it -> it.json().toString())
                .filter(it -> it.contains("\"kind\":\"recover\""))
                .toList();
    }

    private static List<Double> metric(LabNode node, String name) {
        String start = "etcd_aws_last_automatic_recovery_" + name + " ";
        return page(node, "/metrics")
                .lines()
                .filter(it -> it.startsWith(start))
                .map(it -> Double.valueOf(it.substring(start.length())))
                .toList();
    }

    private static String page(LabNode node, String path) {
        return EtcdGateway.management(node, path).map(HttpResponse::body).orElse("");
    }
}
