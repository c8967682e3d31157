package io.etcdaws.it;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentSkipListSet;
import org.awaitility.Awaitility;

/** Writes one key after another, as an application does, and remembers what etcd has acknowledged. */
public final class Writer {
    private static final String PREFIX = "lab/";
    /** The first key after all that begin with the prefix. */
    private static final String END = "lab0";

    private final List<LabNode> nodes;
    private final Set<String> acknowledged = new ConcurrentSkipListSet<>();
    private int failures;
    private long lastAcknowledgedNanos;
    private volatile long longestSilenceNanos;

    /** Writes through any node of a list that may change. */
    Writer(List<LabNode> nodes) {
        this.nodes = nodes;
    }

    /** A write with an unknown outcome is repeated on the next node. That is safe, because the value is the same. */
    void write() {
        List<LabNode> there = List.copyOf(nodes);
        String key = PREFIX + acknowledged.size();
        byte[] value = ("value of " + key).getBytes(StandardCharsets.UTF_8);
        if (there.isEmpty()
                || !EtcdGateway.put(there.get(failures % there.size()), key, value, Duration.ofSeconds(2))) {
            failures++;
            return;
        }
        long now = System.nanoTime();
        if (!acknowledged.isEmpty()) {
            longestSilenceNanos = Math.max(longestSilenceNanos, now - lastAcknowledgedNanos);
        }
        acknowledged.add(key);
        lastAcknowledgedNanos = now;
    }

    public int acknowledged() {
        return acknowledged.size();
    }

    /** The longest time between two writes that were acknowledged. */
    public Duration longestSilence() {
        return Duration.ofNanos(longestSilenceNanos);
    }

    /** Resets {@link #longestSilence}. */
    public void forgetSilence() {
        longestSilenceNanos = 0;
    }

    /** The acknowledged writes that cannot be read now; there must be none. Requires a cluster with quorum. */
    public Set<String> lost() {
        Set<String> lost = new TreeSet<>(acknowledged);
        JsonObject range = Awaitility.await("a read through a quorum")
                .until(this::read, Optional::isPresent)
                .orElseThrow();
        for (JsonElement pair : EtcdGateway.array(range, "kvs")) {
            String key = EtcdGateway.decode(pair, "key");
            if (EtcdGateway.decode(pair, "value").equals("value of " + key)) {
                lost.remove(key);
            }
        }
        return lost;
    }

    private Optional<JsonObject> read() {
        Map<String, String> range = Map.of("key", EtcdGateway.encode(PREFIX), "range_end", EtcdGateway.encode(END));
        return EtcdGateway.ask(nodes.getFirst(), "kv/range", range, Duration.ofMinutes(1))
                .join();
    }
}
