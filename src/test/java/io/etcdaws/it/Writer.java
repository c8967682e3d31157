package io.etcdaws.it;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.function.Supplier;

/** Writes one key after another, as an application does, and remembers what etcd has acknowledged. */
final class Writer implements AutoCloseable {
    private static final String PREFIX = "lab/";
    /** The first key after all that begin with the prefix. */
    private static final String END = "lab0";

    private static final Duration PAUSE = Duration.ofMillis(100);
    private static final Duration LIMIT = Duration.ofSeconds(2);
    private static final int PAGE = 5000;

    private final Supplier<List<LabNode>> nodes;
    private final Set<String> acknowledged = new ConcurrentSkipListSet<>();
    private final Thread thread = new Thread(this::write, "writer");
    private volatile boolean over;
    private volatile long longestSilenceNanos;
    private volatile long lastAcknowledgedNanos;

    /** Starts writing through any of the current nodes. */
    Writer(Supplier<List<LabNode>> nodes) {
        this.nodes = nodes;
        thread.setDaemon(true);
        thread.start();
    }

    private void write() {
        int next = 0;
        for (int number = 0; !over; number++) {
            String key = PREFIX + String.format("%08d", number);
            while (!over && !put(key, next)) {
                next++;
            }
            Pauses.sleep(PAUSE);
        }
    }

    /** A write with an unknown outcome is safe to retry on another node, because the value is the same. */
    private boolean put(String key, int next) {
        List<LabNode> there = nodes.get();
        if (there.isEmpty()) {
            Pauses.sleep(PAUSE);
            return false;
        }
        byte[] value = ("value of " + key).getBytes(StandardCharsets.UTF_8);
        boolean done = EtcdGateway.put(there.get(next % there.size()), key, value, LIMIT);
        if (done) {
            long now = System.nanoTime();
            if (!acknowledged.isEmpty()) {
                longestSilenceNanos = Math.max(longestSilenceNanos, now - lastAcknowledgedNanos);
            }
            acknowledged.add(key);
            lastAcknowledgedNanos = now;
        } else {
            Pauses.sleep(PAUSE);
        }
        return done;
    }

    int acknowledged() {
        return acknowledged.size();
    }

    /** The longest time between two writes that were acknowledged. */
    Duration longestSilence() {
        return Duration.ofNanos(longestSilenceNanos);
    }

    /** Resets {@link #longestSilence}. */
    void forgetSilence() {
        longestSilenceNanos = 0;
    }

    /** The acknowledged writes that cannot be read now; there must be none. Requires a cluster with quorum. */
    Set<String> lost() {
        Set<String> lost = new TreeSet<>(acknowledged);
        String from = PREFIX;
        while (true) {
            JsonArray page = range(from);
            for (JsonElement pair : page) {
                from = EtcdGateway.decode(pair.getAsJsonObject().get("key").getAsString());
                String value =
                        EtcdGateway.decode(pair.getAsJsonObject().get("value").getAsString());
                if (value.equals("value of " + from)) {
                    lost.remove(from);
                }
            }
            if (page.size() < PAGE) {
                return lost;
            }
            from += '\0';
        }
    }

    private JsonArray range(String from) {
        JsonObject body = new JsonObject();
        body.addProperty("key", EtcdGateway.encode(from));
        body.addProperty("range_end", EtcdGateway.encode(END));
        body.addProperty("limit", PAGE);
        for (int attempt = 0; attempt < 20; attempt++) {
            for (LabNode node : nodes.get()) {
                Optional<JsonObject> answer = EtcdGateway.ask(node, "/v3/kv/range", body, Duration.ofSeconds(5))
                        .join();
                if (answer.isPresent()) {
                    return answer.get().has("kvs") ? answer.get().getAsJsonArray("kvs") : new JsonArray();
                }
            }
            Pauses.sleep(Duration.ofMillis(500));
        }
        throw new AssertionError("no member could be read through a quorum");
    }

    /** Stops writing, and waits until the current write completes or fails. */
    @Override
    public void close() {
        over = true;
        try {
            thread.join();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
