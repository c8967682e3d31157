package io.etcdaws.backup.namespace;

import io.etcdaws.backup.rules.deletion.ChangeTimestamp;
import io.etcdaws.backup.rules.deletion.KubernetesObjectChange;
import io.etcdaws.backup.rules.namespace.KubernetesObject;
import io.etcdaws.backup.rules.undo.EtcdKey;
import io.etcdaws.backup.rules.undo.KubernetesObjectKey;
import io.etcdaws.platform.etcd.KeyChange;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.apache.pekko.util.ByteString;

/** Reads Kubernetes objects from etcd's values. The field numbers are those of the stable API {@code v1}. */
public final class KubernetesObjectDecoder {
    private KubernetesObjectDecoder() {}

    /** Empty for a deletion, and for a key that is not of Kubernetes. */
    public static Optional<KubernetesObject> decode(KeyChange change) {
        Optional<KubernetesObjectKey> key = keyOf(change);
        return change.isDeletion()
                ? Optional.empty()
                : key.map(it -> decode(it, change.revision(), change.lease() != 0, change.value()));
    }

    /** Empty for a key that is not of Kubernetes. */
    static Optional<KubernetesObjectChange> changeOf(KeyChange change, Optional<Instant> at) {
        return keyOf(change)
                .map(key -> new KubernetesObjectChange(
                        new ChangeTimestamp(change.revision(), at), key, decode(change), change.version() == 1));
    }

    /** How long a lease of Kubernetes lasts after a renewal; empty if the value does not say. */
    static Optional<Duration> durationOfLease(ByteString value) {
        try {
            String seconds = KubernetesObjectFields.of(value, Set.of("spec"))
                    .get(2, "spec")
                    .text(2, "leaseDurationSeconds");
            return Optional.of(Duration.ofSeconds(Long.parseLong(seconds)));
        } catch (IOException | NumberFormatException _) {
            return Optional.empty();
        }
    }

    static Optional<KubernetesObjectKey> keyOf(KeyChange change) {
        return KubernetesObjectKey.of(EtcdKey.of(change.key().toArrayUnsafe()));
    }

    static KubernetesObject decode(KubernetesObjectKey key, long revision, boolean leased, ByteString value) {
        KubernetesObject.Life unmarked = leased ? KubernetesObject.Life.EXPIRING : KubernetesObject.Life.ACTIVE;
        try {
            KubernetesObjectFields object = KubernetesObjectFields.of(
                    value, key.folder().contains(".") ? Set.of("metadata") : Set.of("metadata", "spec", "status"));
            KubernetesObjectFields metadata = object.get(1, "metadata");
            KubernetesObject.Life life =
                    metadata.all(9, "deletionTimestamp").isEmpty() ? unmarked : stageOfDeletion(key, object);
            return new KubernetesObject(
                    key, revision, metadata.text(5, "uid"), life, owners(metadata), holds(key, object));
        } catch (IOException _) {
            // An encrypted value is written back as it is.
            return new KubernetesObject(key, revision, "", unmarked, List.of(), List.of());
        }
    }

    private static KubernetesObject.Life stageOfDeletion(KubernetesObjectKey key, KubernetesObjectFields object)
            throws IOException {
        boolean emptying = key.is(KubernetesObjectKey.NAMESPACES)
                && !object.get(3, "status").all(2, "conditions").isEmpty();
        return emptying ? KubernetesObject.Life.EMPTYING : KubernetesObject.Life.MARKED;
    }

    private static List<KubernetesObject.Owner> owners(KubernetesObjectFields metadata) throws IOException {
        List<KubernetesObject.Owner> owners = new ArrayList<>();
        for (KubernetesObjectFields owner : metadata.all(13, "ownerReferences")) {
            owners.add(new KubernetesObject.Owner(
                    owner.text(1, "kind"),
                    owner.text(3, "name"),
                    owner.text(4, "uid"),
                    owner.text(6, "controller").equals("1")));
        }
        return List.copyOf(owners);
    }

    private static List<String> holds(KubernetesObjectKey key, KubernetesObjectFields object) throws IOException {
        List<KubernetesObjectFields> held = switch (key.folder()) {
            case KubernetesObjectKey.SERVICES -> addresses(object.get(2, "spec"));
            case KubernetesObjectKey.CLAIMS -> object.get(2, "spec").all(3, "volumeName");
            case KubernetesObjectKey.VOLUMES ->
                object.get(2, "spec").get(4, "claimRef").all(4, "uid");
            default -> List.of();
        };
        // A headless service has the address None.
        return held.stream()
                .map(KubernetesObjectFields::text)
                .filter(it -> !it.equals("None"))
                .distinct()
                .toList();
    }

    private static List<KubernetesObjectFields> addresses(KubernetesObjectFields service) throws IOException {
        List<KubernetesObjectFields> addresses = new ArrayList<>(service.all(3, "clusterIP"));
        addresses.addAll(service.all(18, "clusterIPs"));
        addresses.addAll(service.all(12, "healthCheckNodePort"));
        for (KubernetesObjectFields port : service.all(1, "ports")) {
            addresses.addAll(port.all(5, "nodePort"));
        }
        return addresses;
    }
}
