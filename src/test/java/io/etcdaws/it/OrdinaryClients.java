package io.etcdaws.it;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import io.etcdaws.it.Tools.Etcd;
import io.etcdaws.sandbox.machine.ProcessTree;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Supplier;
import org.awaitility.Awaitility;

/**
 * Does with etcd's own client what applications do besides writing. Each member has watches with progress requests and notifications. The cluster has
 * a lease that is renewed, a lock, compactions, and a watch from a compacted revision. A client that loses its member goes on at another one.
 *
 * <p>Only the lock writes a key, when it is taken. So the revisions of a test do not shift once {@link #awaitAll} has returned.
 */
public final class OrdinaryClients {
    /** A compaction keeps so many revisions. The first one comes at once, so that there is a compacted revision. */
    private static final int KEPT_REVISIONS = 500;

    private static final int REVISIONS_BETWEEN_COMPACTIONS = 100;
    private static final Duration LONGEST_SILENCE = Duration.ofSeconds(3);
    private static final String PROGRESS = "progress notify: ";

    /** A client is a shell script, whose arguments are etcdctl with its options. It has worked when it prints its sign. */
    private enum Kind {
        WATCH("exec \"$@\" watch --interactive", PROGRESS),
        LEASE("exec \"$@\" lease keep-alive $(\"$@\" lease grant 30 | cut -d ' ' -f 2)", "keepalived"),
        LOCK("exec \"$@\" lock --ttl 30 ordinary-lock", "ordinary-lock/"),
        COMPACTION(
                "\"$@\" compact $REVISION >/dev/null 2>&1; exec timeout 5 \"$@\" watch --rev 1 a",
                "has been compacted");

        private final String script;
        private final String sign;

        Kind(String script, String sign) {
            this.script = script;
            this.sign = sign;
        }
    }

    private final Supplier<List<LabNode>> nodes;
    private final Function<LabNode, List<String>> options;
    private final Map<LabNode, Client> watches = new HashMap<>();
    private final Map<Kind, Client> others = new EnumMap<>(Kind.class);
    private final Set<Kind> worked = ConcurrentHashMap.newKeySet();
    private final Repeater steps;
    private long compacted;

    /** {@code options} tell etcdctl where a node listens, and how to log in. */
    OrdinaryClients(Supplier<List<LabNode>> nodes, Function<LabNode, List<String>> options) {
        this.nodes = nodes;
        this.options = options;
        this.steps = Repeater.start(Duration.ofMillis(250), this::step);
    }

    /** Waits until each kind of client has worked. */
    void awaitAll() {
        Awaitility.await("the ordinary clients").until(() -> Set.copyOf(worked), EnumSet.allOf(Kind.class)::equals);
    }

    private void step() {
        List<Client> running = nodes.get().stream()
                .filter(OrdinaryClients::runsEtcd)
                .map(this::keepWatching)
                .toList();
        running.stream().filter(watch -> watch.revision > 0).findFirst().ifPresent(watch -> {
            keepRunning(Kind.LEASE, watch.node);
            keepRunning(Kind.LOCK, watch.node);
            compactIfDue(watch.node, watch.revision);
        });
        watches.values().stream().filter(watch -> !runsEtcd(watch.node)).forEach(Client::kill);
    }

    private static boolean runsEtcd(LabNode node) {
        return node.machine().etcd().runs();
    }

    /** etcd ends a watch when it loses its leader, and a learner accepts none. etcdctl then only falls silent. */
    private Client keepWatching(LabNode node) {
        Client watch = watches.get(node);
        if (watch == null || !watch.process.isAlive() || watch.isSilent()) {
            Optional.ofNullable(watch).ifPresent(Client::kill);
            watch = new Client(Kind.WATCH, node, Map.of());
            watch.type("watch a\nwatch --prefix lab/\nwatch --prefix /app/\nwatch --progress-notify quiet");
            watches.put(node, watch);
        }
        watch.type("progress");
        return watch;
    }

    private void keepRunning(Kind kind, LabNode node) {
        Client client = others.get(kind);
        if (client == null || !client.process.isAlive() || !runsEtcd(client.node)) {
            replace(new Client(kind, node, Map.of()));
        }
    }

    private void compactIfDue(LabNode node, long revision) {
        long target = Math.max(2, revision - KEPT_REVISIONS);
        Client last = others.get(Kind.COMPACTION);
        boolean due =
                !worked.contains(Kind.COMPACTION) || Math.abs(target - compacted) >= REVISIONS_BETWEEN_COMPACTIONS;
        if (due && target <= revision && (last == null || !last.process.isAlive())) {
            compacted = target;
            replace(new Client(Kind.COMPACTION, node, Map.of("REVISION", Long.toString(target))));
        }
    }

    private void replace(Client next) {
        Optional.ofNullable(others.put(next.kind, next)).ifPresent(Client::kill);
    }

    void close() {
        steps.stop();
        watches.values().forEach(Client::kill);
        others.values().forEach(Client::kill);
    }

    private final class Client {
        private final Kind kind;
        private final LabNode node;
        private final Process process;
        private volatile long heardNanos = System.nanoTime();

        /** The revision of the last progress notification; 0 before the first one. */
        private volatile long revision;

        Client(Kind kind, LabNode node, Map<String, String> variables) {
            this.kind = kind;
            this.node = node;
            List<String> command =
                    new ArrayList<>(List.of("sh", "-c", kind.script, "sh", Etcd.CURRENT.binary("etcdctl")));
            command.addAll(options.apply(node));
            ProcessBuilder builder = ProcessTree.command(node.directory(), variables, command)
                    .redirectInput(Redirect.PIPE)
                    .redirectErrorStream(true);
            builder.environment().put("PATH", System.getenv("PATH"));
            this.process = assertDoesNotThrow(builder::start);
            Thread.ofPlatform().daemon().start(this::listen);
        }

        private void listen() {
            try (var output = process.inputReader(UTF_8)) {
                for (String line = output.readLine(); line != null; line = output.readLine()) {
                    if (line.contains(kind.sign)) {
                        worked.add(kind);
                        heardNanos = System.nanoTime();
                    }
                    if (line.matches(PROGRESS + "\\d+")) {
                        revision = Long.parseLong(line.substring(PROGRESS.length()));
                    }
                }
            } catch (IOException _) {
                // It was killed.
            }
        }

        void type(String lines) {
            try {
                process.getOutputStream().write((lines + "\n").getBytes(UTF_8));
                process.getOutputStream().flush();
            } catch (IOException _) {
                kill(); // It has exited, and the next step starts another one.
            }
        }

        boolean isSilent() {
            return System.nanoTime() - heardNanos > LONGEST_SILENCE.toNanos();
        }

        void kill() {
            if (process.isAlive()) {
                process.descendants().forEach(ProcessHandle::destroyForcibly);
                process.destroyForcibly();
            }
        }
    }
}
