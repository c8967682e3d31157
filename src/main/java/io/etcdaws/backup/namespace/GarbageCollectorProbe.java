package io.etcdaws.backup.namespace;

import io.etcdaws.backup.rules.namespace.GarbageCollectorState;
import io.etcdaws.backup.rules.namespace.GarbageCollectorWait;
import io.etcdaws.backup.rules.namespace.GarbageCollectorWait.LeaderLease;
import io.etcdaws.backup.rules.namespace.KubernetesObject;
import io.etcdaws.backup.rules.undo.KubernetesObjectKey;
import io.etcdaws.backup.undo.KeysAtRevision;
import io.etcdaws.model.ObservationText;
import io.etcdaws.platform.etcd.KeyChange;
import io.etcdaws.platform.etcd.client.KeySpace;
import io.etcdaws.platform.os.Threads;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Consumer;
import org.apache.pekko.util.ByteString;

/**
 * Asks Kubernetes' garbage collector how far it is, with two leases that it will delete.
 *
 * <p>The owner of the <i>marker</i> does not exist. The collector puts that owner at the end of its queue, and then the marker. So it has
 * judged all that was queued before when the marker is gone. The <i>pulse</i> waits for the finalizer {@code orphan}, which has its own queue.
 * So a collector with a backlog still answers it. The collector also removes the probes that a killed undo leaves behind.
 */
final class GarbageCollectorProbe {
    private static final KubernetesObjectKey LEADER =
            new KubernetesObjectKey("leases", "kube-system", "kube-controller-manager");
    private static final Duration PAUSE = Duration.ofMillis(500);
    private static final Duration BETWEEN_REPORTS = Duration.ofSeconds(10);

    /** The API server also reads JSON where it stores protocol buffers. */
    private static final String LEASE = """
            {"apiVersion":"coordination.k8s.io/v1","kind":"Lease","metadata":{"name":"%s","namespace":"%s","uid":"%s",\
            "creationTimestamp":"%s",%s},"spec":{}}""";

    private static final String OF_MARKER = """
            "ownerReferences":[{"apiVersion":"coordination.k8s.io/v1","kind":"Lease","name":"etcd-aws-nobody","uid":"%s"}]""";
    private static final String OF_PULSE = """
            "deletionTimestamp":"%s","deletionGracePeriodSeconds":0,"finalizers":["orphan"]""";

    private final KeySpace etcd;
    private final Consumer<String> progress;
    private GarbageCollectorWait wait = GarbageCollectorWait.FIRST;

    GarbageCollectorProbe(KeySpace etcd, Consumer<String> progress) {
        this.etcd = etcd;
        this.progress = progress;
    }

    /** Waits until the collector has worked through its present queue, or until that cannot be expected. */
    GarbageCollectorState await() throws IOException {
        if (!canAsk(etcd)) {
            return GarbageCollectorState.NOT_ASKED;
        }
        KubernetesObjectKey marker = put("marker", OF_MARKER.formatted(UUID.randomUUID()));
        KubernetesObjectKey pulse = putPulse();
        wait = wait.again();
        while (true) {
            Threads.sleep(PAUSE);
            Map<KubernetesObjectKey, KeyChange> leases = readLeases(etcd);
            boolean answered = !leases.containsKey(pulse);
            boolean markerIsGone = !leases.containsKey(marker);
            wait = wait.after(PAUSE, answered || markerIsGone, leaderLease(leases));
            Optional<GarbageCollectorState> result = wait.result(markerIsGone);
            if (result.isPresent()) {
                delete(List.of(marker, pulse), leases);
                return result.get();
            }
            if (answered) {
                pulse = putPulse();
            }
            report();
        }
    }

    private void report() {
        if (wait.waited().toMillis() % BETWEEN_REPORTS.toMillis() == 0) {
            progress.accept("waiting for the garbage collector, which "
                    + (wait.isBusy() ? "is still busy" : "does not answer")
                    + " (" + ObservationText.duration(wait.waited()) + " so far)");
        }
    }

    /** An API server that accepts only encrypted leases could list none of them after a probe. Its own lease shows how it writes them now. */
    static boolean canAsk(KeySpace etcd) throws IOException {
        return readLeases(etcd).values().stream()
                .max(Comparator.comparingLong(KeyChange::revision))
                .flatMap(KubernetesObjectDecoder::decode)
                .filter(KubernetesObject::isReadable)
                .isPresent();
    }

    private static Map<KubernetesObjectKey, KeyChange> readLeases(KeySpace etcd) throws IOException {
        Map<KubernetesObjectKey, KeyChange> leases = new HashMap<>();
        KeysAtRevision.readRanges(
                etcd,
                List.of(LEADER.siblings()),
                KeySpace.NOW,
                change -> KubernetesObjectDecoder.keyOf(change).ifPresent(key -> leases.put(key, change)));
        return leases;
    }

    private static Optional<LeaderLease> leaderLease(Map<KubernetesObjectKey, KeyChange> leases) {
        return Optional.ofNullable(leases.get(LEADER))
                .flatMap(lease -> KubernetesObjectDecoder.durationOfLease(lease.value())
                        .map(lasts -> new LeaderLease(lease.revision(), lasts)));
    }

    private KubernetesObjectKey putPulse() throws IOException {
        return put("pulse", OF_PULSE.formatted(now()));
    }

    private KubernetesObjectKey put(String role, String metadata) throws IOException {
        UUID uid = UUID.randomUUID();
        KubernetesObjectKey key =
                new KubernetesObjectKey(LEADER.folder(), LEADER.namespace(), "etcd-aws-" + role + "-" + uid);
        String value = LEASE.formatted(key.name(), key.namespace(), uid, now(), metadata);
        KeySpace.Write write = new KeySpace.Write(
                ByteString.fromArrayUnsafe(key.key().toBytes()), 0, Optional.of(ByteString.fromString(value)));
        // A probe that was never written would look like an answer.
        if (!etcd.write(List.of(write)).done().getFirst()) {
            throw new IOException("etcd did not accept the probe " + key.key());
        }
        return key;
    }

    private static Instant now() {
        return Threads.wallClock().truncatedTo(ChronoUnit.SECONDS);
    }

    private void delete(List<KubernetesObjectKey> probes, Map<KubernetesObjectKey, KeyChange> leases)
            throws IOException {
        List<KeySpace.Write> deletions = probes.stream()
                .flatMap(probe -> Optional.ofNullable(leases.get(probe)).stream())
                .map(lease -> new KeySpace.Write(lease.key(), lease.revision(), Optional.empty()))
                .toList();
        if (!deletions.isEmpty()) {
            etcd.write(deletions);
        }
    }
}
