package io.etcdaws.it.life;

import com.google.gson.JsonObject;
import io.etcdaws.it.EtcdGateway;
import io.etcdaws.it.LabNode;
import io.etcdaws.it.Repeater;
import io.etcdaws.model.etcd.ClusterId;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.awaitility.Awaitility;

/** A client that writes new keys all the time, and remembers what it was told. After a failure, it logs in again at the next node. */
final class Application implements AutoCloseable {
    static final String PREFIX = "/app/";

    /** Logs in. Empty if that fails, or if there is no authentication. */
    interface TokenSource {
        Optional<String> tokenFrom(LabNode member);
    }

    /** A write that a member has acknowledged. Its value is its key. */
    record Write(String key, LabNode member, ClusterId cluster, long revision, Instant at) {}

    private final Supplier<List<LabNode>> nodes;
    private final TokenSource tokens;
    private final List<Write> promised = new CopyOnWriteArrayList<>();
    private final Repeater writes;
    private Optional<LabNode> member = Optional.empty();
    private Optional<String> token = Optional.empty();
    private int attempts;

    Application(Supplier<List<LabNode>> nodes, TokenSource tokens) {
        this.nodes = nodes;
        this.tokens = tokens;
        this.writes = Repeater.start(Duration.ofMillis(200), this::write);
    }

    private void write() {
        attempts++;
        List<LabNode> all = nodes.get();
        if (member.isEmpty() && !all.isEmpty()) {
            member = Optional.of(all.get(attempts % all.size()));
            token = tokens.tokenFrom(member.get());
        }
        if (member.isPresent()) {
            LabNode through = member.get();
            String key = PREFIX + attempts;
            Map<String, String> put = Map.of("key", EtcdGateway.encode(key), "value", EtcdGateway.encode(key));
            EtcdGateway.ask(through, "kv/put", put, token, Duration.ofSeconds(3))
                    .join()
                    .ifPresentOrElse(answer -> remember(key, through, answer), () -> member = Optional.empty());
        }
    }

    private void remember(String key, LabNode through, JsonObject answer) {
        JsonObject header = answer.getAsJsonObject("header");
        ClusterId cluster = ClusterId.parseDecimal(header.get("cluster_id").getAsString());
        promised.add(new Write(key, through, cluster, header.get("revision").getAsLong(), Instant.now()));
    }

    /** The acknowledged writes that nobody has given up. */
    List<Write> promised() {
        return List.copyOf(promised);
    }

    /** Returns the writes whose loss an operator has accepted or was told about. */
    List<Write> giveUp(Predicate<Write> lost) {
        List<Write> writes = promised.stream().filter(lost).toList();
        promised.removeAll(writes);
        return writes;
    }

    /** Waits for a write that begins after this call. */
    Write awaitNewWrite() {
        int next = promised.size() + 1;
        Awaitility.await("a new write").until(() -> promised.size() > next);
        return promised.get(next);
    }

    @Override
    public void close() {
        writes.stop();
    }
}
