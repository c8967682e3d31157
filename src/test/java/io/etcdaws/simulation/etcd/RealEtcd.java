package io.etcdaws.simulation.etcd;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.etcdaws.model.MembershipChange;
import io.etcdaws.model.etcd.Member;
import io.etcdaws.model.etcd.MemberId;
import io.etcdaws.model.etcd.PeerUrl;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionTimeoutException;

/** Real etcd processes on loopback addresses, and {@code etcdctl}. */
final class RealEtcd extends CalibratedEtcd {
    private static final String FAILED = "Error: ";
    private static final Pattern REFUSAL = Pattern.compile("etcdserver: ([^\"}\\n]*)");

    private final Path binaries;
    private final Path directory;
    private final Map<Integer, Process> processes = new HashMap<>();
    private long lastAddSecond;

    RealEtcd(String variable, Path directory, int story) {
        super(story);
        this.binaries = Path.of(Objects.requireNonNull(System.getenv(variable), variable), "bin");
        this.directory = directory;
    }

    private String client(int node) {
        return "http://" + address(node) + ":2379";
    }

    @Override
    String start(int node, String state, List<Integer> list) {
        ProcessBuilder etcd = new ProcessBuilder(
                binaries.resolve("etcd").toString(),
                "--name=n" + node,
                "--data-dir=" + data(node),
                "--listen-client-urls=" + client(node),
                "--advertise-client-urls=" + client(node),
                "--listen-peer-urls=" + peer(node),
                "--initial-advertise-peer-urls=" + peer(node),
                "--initial-cluster-state=" + state,
                "--initial-cluster=" + initialCluster(list));
        etcd.redirectErrorStream(true)
                .redirectOutput(directory.resolve("n" + node + ".log").toFile());
        assertDoesNotThrow(() -> Files.createDirectories(directory));
        Process process = assertDoesNotThrow(etcd::start);
        processes.put(node, process);
        if (!soon(
                () -> !process.isAlive() || !etcdctl(1, node, "endpoint status").startsWith(FAILED))) {
            return "forms";
        }
        return process.isAlive() ? "serves" : "ends";
    }

    private Path data(int node) {
        return directory.resolve("n" + node);
    }

    @Override
    void kill(int node) {
        started(node).destroyForcibly().onExit().join();
    }

    @Override
    void wipe(int node) {
        assertDoesNotThrow(() -> Files.move(data(node), directory.resolve("wiped-" + node)));
    }

    @Override
    String change(int via, MembershipChange change) {
        if (!(change instanceof MembershipChange.Add add)) {
            return changed(via, change.kind() + " " + change.changedMember().orElseThrow());
        }
        // etcd derives the member id from the time in seconds, and refuses a repeated id with a different message.
        Awaitility.await().until(() -> Instant.now().getEpochSecond() > lastAddSecond);
        String answer = changed(via, "add new --peer-urls=" + add.peerUrl() + " --learner=" + add.learner());
        lastAddSecond = Instant.now().getEpochSecond();
        return answer;
    }

    private String changed(int via, String command) {
        String output = etcdctl(8, via, "member " + command);
        Matcher refusal = REFUSAL.matcher(output);
        if (refusal.find()) {
            return refusal.group(1).strip();
        }
        return output.startsWith(FAILED) ? "hangs" : "done";
    }

    @Override
    String write(int via) {
        return etcdctl(4, via, "put key value").startsWith(FAILED) ? "fails" : "done";
    }

    @Override
    String cluster(int via) {
        JsonElement id = list(via).getAsJsonObject("header").get("cluster_id");
        return id.getAsBigInteger().toString(16);
    }

    @Override
    List<Member> members(int via) {
        return list(via).getAsJsonArray("members").asList().stream()
                .map(member -> parse(member.getAsJsonObject()))
                .toList();
    }

    private static Member parse(JsonObject member) {
        MemberId id = new MemberId(member.get("ID").getAsBigInteger().longValue());
        PeerUrl url = PeerUrl.parse(member.get("peerURLs").getAsString());
        return new Member(id, "", List.of(url), List.of(), member.has("isLearner"));
    }

    private JsonObject list(int via) {
        return JsonParser.parseString(etcdctl(5, via, "member list -w json")).getAsJsonObject();
    }

    @Override
    String awaitExit(int node) {
        return soon(() -> !started(node).isAlive()) ? "ended" : "runs";
    }

    private Process started(int node) {
        return Objects.requireNonNull(processes.get(node));
    }

    /** Tries to add node 1 again. etcd only notices the duplicate URL after it has checked its connections. */
    @Override
    void awaitConnected() {
        Awaitility.await()
                .atMost(Duration.ofSeconds(30))
                .until(() -> add(1, 1, true), "Peer URLs already exists"::equals);
    }

    private static boolean soon(Callable<Boolean> condition) {
        try {
            Awaitility.await()
                    .pollInSameThread()
                    .atMost(Duration.ofMillis(PATIENCE))
                    .until(condition);
            return true;
        } catch (ConditionTimeoutException _) {
            return false;
        }
    }

    /** Returns the output of {@code etcdctl}. It begins with {@link #FAILED} if the command fails. */
    private String etcdctl(int seconds, int via, String command) {
        String options = " --endpoints=" + client(via) + " --dial-timeout=1s --command-timeout=" + seconds + "s";
        // Since 3.6, etcdctl also logs each attempt to stderr.
        Path log = directory.resolve("etcdctl.log");
        ProcessBuilder builder = new ProcessBuilder(binaries.resolve("etcdctl").toString()).redirectError(log.toFile());
        builder.command().addAll(List.of((command + options).split(" ", -1)));
        builder.environment().put("ETCDCTL_API", "3");
        return assertDoesNotThrow(() -> {
            Process process = builder.start();
            String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            return process.waitFor() == 0 ? output : FAILED + output + Files.readString(log);
        });
    }

    @Override
    public void close() {
        processes.values().forEach(Process::destroyForcibly);
        processes.values().forEach(process -> process.onExit().join());
    }
}
