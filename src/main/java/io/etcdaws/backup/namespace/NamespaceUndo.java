package io.etcdaws.backup.namespace;

import io.etcdaws.backup.rules.namespace.GarbageCollectorState;
import io.etcdaws.backup.rules.namespace.KubernetesObject;
import io.etcdaws.backup.rules.namespace.NamespaceObjectSelection;
import io.etcdaws.backup.rules.namespace.ObjectWriteFailure;
import io.etcdaws.backup.rules.namespace.ObjectWriteOrder;
import io.etcdaws.backup.rules.undo.KubernetesObjectKey;
import io.etcdaws.backup.undo.KeysAtRevision;
import io.etcdaws.backup.undo.UndoWriter;
import io.etcdaws.model.ObservationText;
import io.etcdaws.platform.CommandFailedException;
import io.etcdaws.platform.ExitCode;
import io.etcdaws.platform.etcd.client.EtcdWatch;
import io.etcdaws.platform.etcd.client.KeySpace;
import io.etcdaws.platform.os.Threads;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apache.pekko.util.ByteString;

/** Writes the missing objects of a namespace, and checks that they stay. */
public final class NamespaceUndo {
    private static final Duration WATCH = Duration.ofSeconds(5);
    private static final Duration LONGEST_PAUSE = Duration.ofSeconds(1);
    private static final Duration ALL_PAUSES = Duration.ofSeconds(6);

    /** The garbage collector remembers owners that were missing, so it can delete an object in spite of the right order. */
    private static final int ATTEMPTS = 4;

    private final NamespaceAtRevision past;
    private final NamespaceObjectSelection plan;
    private final Optional<Instant> collectorIdleAt;
    private final GarbageCollectorProbe probe;
    private final KeySpace etcd;
    private final Consumer<String> progress;
    private final UndoWriter undo;
    private GarbageCollectorState collector = GarbageCollectorState.IRRELEVANT;

    /**
     * How an undo has ended.
     *
     * @param lost the objects that have not stayed, by cause
     * @param collector what was known about the garbage collector at the last check
     */
    public record Result(SortedMap<ObjectWriteFailure, List<KubernetesObject>> lost, GarbageCollectorState collector) {}

    public NamespaceUndo(NamespaceDifference difference, KeySpace etcd, Consumer<String> progress) {
        this.past = difference.past();
        this.plan = difference.plan();
        this.collectorIdleAt = difference.collectorIdleAt();
        this.probe = new GarbageCollectorProbe(etcd, progress);
        this.etcd = etcd;
        this.progress = progress;
        this.undo = UndoWriter.listingAllSkipped(etcd, progress);
    }

    public Result apply() throws IOException, CommandFailedException {
        if (!plan.missing().isEmpty()) {
            collectorIdleAt.ifPresent(this::awaitEstimatedBacklog);
            awaitGarbageCollector();
        }
        List<KubernetesObject> last = ObjectWriteOrder.fromNamespace(plan.missing());
        List<KubernetesObject> first = without(plan.missing(), last);
        write(first);
        if (!last.isEmpty()) {
            // Once the namespace exists, a controller replaces a deleted object faster than it can be written again.
            progress.accept("checking that the objects stay, before the namespace comes back");
            keep(without(plan.expected(), last));
            write(last);
            wakeControllers(
                    Stream.concat(plan.existing().stream(), first.stream()).toList());
        }
        progress.accept("checking that the objects stay");
        SortedMap<ObjectWriteFailure, List<KubernetesObject>> lost = keep(plan.expected());
        return new Result(lost, collector);
    }

    private static List<KubernetesObject> without(List<KubernetesObject> objects, List<KubernetesObject> others) {
        Set<KubernetesObject> excluded = Set.copyOf(others);
        return objects.stream().filter(it -> !excluded.contains(it)).toList();
    }

    /** Writes deleted objects again. Returns those that are missing in the end. */
    private SortedMap<ObjectWriteFailure, List<KubernetesObject>> keep(List<KubernetesObject> objects)
            throws IOException, CommandFailedException {
        SortedMap<ObjectWriteFailure, List<KubernetesObject>> lost = watch(objects);
        for (int attempt = 1; attempt < ATTEMPTS; attempt++) {
            List<KubernetesObject> deleted = lost.entrySet().stream()
                    .filter(it -> it.getKey().isWorthRetrying())
                    .flatMap(it -> it.getValue().stream())
                    .toList();
            if (deleted.isEmpty()) {
                break;
            }
            progress.accept(ObservationText.count(deleted.size(), "object") + " did not stay, such as "
                    + deleted.getFirst().key() + "; trying again");
            write(deleted);
            lost = watch(objects);
        }
        return lost;
    }

    private void awaitEstimatedBacklog(Instant end) {
        Duration left =
                Duration.between(Threads.wallClock(), end).plusSeconds(1).truncatedTo(ChronoUnit.SECONDS);
        if (left.toSeconds() > 0) {
            progress.accept("waiting " + ObservationText.duration(left)
                    + ", because the garbage collector may still be busy with the deletion");
            Threads.sleep(left);
        }
    }

    /** A collector that is still busy would delete what is written next. A silent one may be stopped for this undo. */
    private void awaitGarbageCollector() throws IOException, CommandFailedException {
        if (GarbageCollectorState.mattersFor(plan.expected())) {
            collector = probe.await();
        }
        if (collector.stopsUndo()) {
            throw new CommandFailedException(
                    ExitCode.REFUSED,
                    collector
                            .doubt(past.namespace().undoCommand(past.revision()))
                            .orElseThrow()
                            .after(undo.written() == 0 ? "nothing was brought back: " : "stopped before the end: "));
        }
    }

    private void write(List<KubernetesObject> objects) throws IOException, CommandFailedException {
        List<List<KubernetesObject>> waves = ObjectWriteOrder.waves(objects);
        Duration pause = Duration.ZERO;
        for (List<KubernetesObject> wave : waves) {
            Threads.sleep(pause);
            past.requirePossible(NamespaceDifference.readOwn(past.namespace(), etcd));
            for (KubernetesObject object : wave) {
                undo.add(new KeySpace.Write(
                        ByteString.fromArrayUnsafe(object.key().key().toBytes()), 0, past.valueOf(object.key())));
            }
            undo.flush();
            pause = Collections.min(List.of(LONGEST_PAUSE, ALL_PAUSES.dividedBy(waves.size())));
        }
    }

    /** Controllers may have given up on the objects while the namespace was missing. Any write makes them try again. */
    private void wakeControllers(List<KubernetesObject> objects) throws IOException {
        // A conflict here is an ordinary update, so it must not count as a taken key.
        UndoWriter rewrites = new UndoWriter(etcd, _ -> {});
        read(objects, change -> {
            if (change.lease() == 0) {
                rewrites.add(new KeySpace.Write(change.key(), change.revision(), Optional.of(change.value())));
            }
        });
        rewrites.flush();
    }

    /** Returns the objects that are lost, once the garbage collector has judged them and their number has stopped growing. */
    private SortedMap<ObjectWriteFailure, List<KubernetesObject>> watch(List<KubernetesObject> objects)
            throws IOException, CommandFailedException {
        SortedMap<ObjectWriteFailure, List<KubernetesObject>> lost = new TreeMap<>();
        int before;
        do {
            before = count(lost);
            // Other controllers give no sign of their progress, and the collector must see the objects before the
            // probe.
            Threads.sleep(WATCH);
            awaitGarbageCollector();
            lost = findLost(objects);
        } while (count(lost) > before);
        return lost;
    }

    private static int count(Map<ObjectWriteFailure, List<KubernetesObject>> lost) {
        return lost.values().stream().mapToInt(List::size).sum();
    }

    private SortedMap<ObjectWriteFailure, List<KubernetesObject>> findLost(List<KubernetesObject> objects)
            throws IOException {
        Map<KubernetesObjectKey, KubernetesObject> now = new HashMap<>();
        read(objects, change -> KubernetesObjectDecoder.decode(change).ifPresent(it -> now.put(it.key(), it)));
        return ObjectWriteFailure.find(
                objects,
                now,
                Set.copyOf(undo.changed().first()),
                Set.copyOf(undo.tooLarge().first()));
    }

    /** Reads the namespace's present objects of the same kinds as these. */
    private void read(List<KubernetesObject> objects, EtcdWatch.Listener listener) throws IOException {
        KeysAtRevision.readRanges(
                etcd, objects.stream().map(it -> it.key().siblings()).distinct().toList(), KeySpace.NOW, listener);
    }
}
