package io.etcdaws.simulation;

import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.simulation.etcd.Entry;
import io.etcdaws.simulation.etcd.SimulatedEtcd;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.random.RandomGenerator;

/** Applications that put and delete keys, and keep their own record of it. No value is written twice. */
public final class Clients {
    private static final int KEYS = 5;

    /** One transaction. An empty value deletes its key. Without an answer, it may have been applied or not. */
    public record Write(ClusterId cluster, Map<String, String> values, Instant sentAt, Optional<Receipt> receipt) {}

    /** What the client was told, and when by the true time. */
    public record Receipt(long revision, Instant at) {}

    /** In the order in which they were sent. */
    public final List<Write> writes = new ArrayList<>();

    /** Whether the applications have stopped their regular writes. */
    boolean stopped;

    private final Simulation world;
    private final RandomGenerator random;

    Clients(Simulation world, long seed) {
        this.world = world;
        this.random = new SplittableRandom(seed).split();
    }

    /** Puts one key, so that there is always a new revision, and sometimes deletes another with it. */
    public CompletionStage<Void> write(SimulatedEtcd via) {
        Map<String, String> values = new TreeMap<>();
        if (random.nextInt(3) == 0) {
            values.put("/app/" + random.nextInt(KEYS), "");
        }
        values.put("/app/" + random.nextInt(KEYS), "value " + writes.size());
        return write(via, values);
    }

    /** The program is a client, too. */
    public CompletionStage<Void> write(SimulatedEtcd via, Map<String, String> values) {
        int number = writes.size();
        Instant sentAt = world.time.instant();
        writes.add(new Write(via.disk.cluster, values, sentAt, Optional.empty()));
        CompletionStage<Entry> written = world.api.write(via, keys -> keys.write(values));
        return written.thenAccept(entry -> {
            Receipt receipt = new Receipt(entry.state().keys().revision(), world.time.instant());
            Write answered = new Write(via.disk.cluster, values, sentAt, Optional.of(receipt));
            writes.set(number, answered);
            world.losses.add(answered, entry);
            world.each(invariant -> invariant.acknowledged(entry));
        });
    }
}
