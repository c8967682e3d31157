package io.etcdaws.backup.namespace;

import io.etcdaws.backup.rules.deletion.ObjectChange;
import io.etcdaws.backup.rules.deletion.Stamp;
import io.etcdaws.backup.rules.namespace.KubeObject;
import io.etcdaws.backup.rules.namespace.ObjectKey;
import io.etcdaws.backup.rules.undo.Key;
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
public final class ObjectDecoder {
    private ObjectDecoder() {}

    /** Empty for a deletion, and for a key that is not of Kubernetes. */
    public static Optional<KubeObject> decode(KeyChange change) {
        Optional<ObjectKey> key = keyOf(change);
        return change.isDeletion()
                ? Optional.empty()
                : key.map(it -> decode(it, change.revision(), change.lease() != 0, change.value()));
    }

    /** Empty for a key that is not of Kubernetes. */
    static Optional<ObjectChange> changeOf(KeyChange change, Optional<Instant> at) {
        return keyOf(change)
                .map(key ->
                        new ObjectChange(new Stamp(change.revision(), at), key, decode(change), change.version() == 1));
    }

    /** How long a lease of Kubernetes lasts after a renewal; empty if the value does not say. */
    static Optional<Duration> durationOfLease(ByteString value) {
        try {
            String seconds = Fields.of(value, Set.of("spec")).get(2, "spec").text(2, "leaseDurationSeconds");
            return Optional.of(Duration.ofSeconds(Long.parseLong(seconds)));
        } catch (IOException | NumberFormatException e) {
            return Optional.empty();
        }
    }

    static Optional<ObjectKey> keyOf(KeyChange change) {
        return ObjectKey.of(Key.of(change.key().toArrayUnsafe()));
    }

    static KubeObject decode(ObjectKey key, long revision, boolean leased, ByteString value) {
        KubeObject.Life unmarked = leased ? KubeObject.Life.EXPIRING : KubeObject.Life.ACTIVE;
        try {
            Fields object = Fields.of(
                    value, key.folder().contains(".") ? Set.of("metadata") : Set.of("metadata", "spec", "status"));
            Fields metadata = object.get(1, "metadata");
            KubeObject.Life life =
                    metadata.all(9, "deletionTimestamp").isEmpty() ? unmarked : stageOfDeletion(key, object);
            return new KubeObject(key, revision, metadata.text(5, "uid"), life, owners(metadata), holds(key, object));
        } catch (IOException e) {
            // An encrypted value is written back as it is.
            return new KubeObject(key, revision, "", unmarked, List.of(), List.of());
        }
    }

    private static KubeObject.Life stageOfDeletion(ObjectKey key, Fields object) throws IOException {
        boolean emptying = key.is(ObjectKey.NAMESPACES)
                && !object.get(3, "status").all(2, "conditions").isEmpty();
        return emptying ? KubeObject.Life.EMPTYING : KubeObject.Life.MARKED;
    }

    private static List<KubeObject.Owner> owners(Fields metadata) throws IOException {
        List<KubeObject.Owner> owners = new ArrayList<>();
        for (Fields owner : metadata.all(13, "ownerReferences")) {
            owners.add(new KubeObject.Owner(
                    owner.text(1, "kind"),
                    owner.text(3, "name"),
                    owner.text(4, "uid"),
                    owner.text(6, "controller").equals("1")));
        }
        return List.copyOf(owners);
    }

    private static List<String> holds(ObjectKey key, Fields object) throws IOException {
        List<Fields> held = switch (key.folder()) {
            case ObjectKey.SERVICES -> addresses(object.get(2, "spec"));
            case ObjectKey.CLAIMS -> object.get(2, "spec").all(3, "volumeName");
            case ObjectKey.VOLUMES -> object.get(2, "spec").get(4, "claimRef").all(4, "uid");
            default -> List.of();
        };
        // A headless service has the address None.
        return held.stream()
                .map(Fields::text)
                .filter(it -> !it.equals("None"))
                .distinct()
                .toList();
    }

    private static List<Fields> addresses(Fields service) throws IOException {
        List<Fields> addresses = new ArrayList<>(service.all(3, "clusterIP"));
        addresses.addAll(service.all(18, "clusterIPs"));
        addresses.addAll(service.all(12, "healthCheckNodePort"));
        for (Fields port : service.all(1, "ports")) {
            addresses.addAll(port.all(5, "nodePort"));
        }
        return addresses;
    }
}
