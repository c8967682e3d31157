package io.etcdaws.backup.rules.namespace;

import io.etcdaws.backup.rules.undo.EtcdKey;
import io.etcdaws.backup.rules.undo.KubernetesObjectKey;
import io.etcdaws.backup.rules.undo.NamespaceKeys;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Decides which objects of a namespace come back. An object that exists is never overwritten. */
public final class NamespaceObjectSelection {
    /** An object that stays away. The detail names what is in its way, or is empty. */
    public record Omission(KubernetesObjectKey key, ObjectSkipReason obstacle, String detail) {}

    private final List<KubernetesObject> then;
    private final Map<KubernetesObjectKey, KubernetesObject> now;
    private final Map<String, KubernetesObjectKey> servicesByAddress = new HashMap<>();
    private final Map<KubernetesObjectKey, Omission> omissions = new LinkedHashMap<>();

    /** Takes the namespace's objects as they were, and the present objects that {@link #needs} names. */
    public NamespaceObjectSelection(List<KubernetesObject> then, Map<KubernetesObjectKey, KubernetesObject> now) {
        this.then = then;
        this.now = now;
        now.values().stream()
                .filter(it -> it.key().is(KubernetesObjectKey.SERVICES))
                .forEach(service -> service.holds().forEach(address -> servicesByAddress.put(address, service.key())));
        missing().forEach(this::checkAlone);
        checkOwners();
    }

    /** Whether a present object can matter for the plan. */
    public static boolean needs(NamespaceKeys namespace, KubernetesObjectKey key) {
        return key.namespace().isEmpty()
                || key.namespace().equals(namespace.name())
                || key.is(KubernetesObjectKey.SERVICES);
    }

    private void checkAlone(KubernetesObject object) {
        KubernetesObjectKey key = object.key();
        KubernetesObject present = now.get(key);
        if (object.life() != KubernetesObject.Life.ACTIVE) {
            omit(object, object.isTerminating() ? ObjectSkipReason.WAS_TERMINATING : ObjectSkipReason.EXPIRES, "");
        } else if (object.isMadeByController()) {
            omit(object, ObjectSkipReason.REPLACED_BY_CONTROLLER, "");
        } else if (present != null) {
            omit(
                    object,
                    present.isTerminating() ? ObjectSkipReason.STILL_TERMINATING : ObjectSkipReason.NAME_TAKEN,
                    "");
        } else if (key.definition().filter(it -> living(it).isEmpty()).isPresent()) {
            omit(object, ObjectSkipReason.DEFINITION_GONE, "");
        } else if (key.is(KubernetesObjectKey.SERVICES)) {
            checkAddresses(object);
        }
    }

    private void checkAddresses(KubernetesObject service) {
        for (String address : service.holds()) {
            KubernetesObjectKey other = servicesByAddress.get(address);
            if (other != null) {
                omit(
                        service,
                        ObjectSkipReason.ADDRESS_TAKEN,
                        new EtcdKey(address) + " belongs to " + other + " in namespace "
                                + new EtcdKey(other.namespace()));
            }
        }
    }

    /** The garbage collector keeps an object while any of its owners exists. */
    private void checkOwners() {
        OwnerReferenceIndex past = new OwnerReferenceIndex(then);
        OwnerReferenceIndex present = new OwnerReferenceIndex(
                now.values().stream().filter(it -> !it.isTerminating()).toList());
        for (int known = -1; known < omissions.size(); ) {
            known = omissions.size();
            for (KubernetesObject object : missing()) {
                List<KubernetesObjectKey> owners = past.ownersOf(object);
                if (!object.owners().isEmpty()
                        && present.ownersOf(object).isEmpty()
                        && owners.stream().allMatch(omissions::containsKey)) {
                    KubernetesObject.Owner owner = object.owners().getFirst();
                    omit(
                            object,
                            owners.isEmpty() ? ObjectSkipReason.OWNER_GONE : ObjectSkipReason.OWNER_STAYS_AWAY,
                            "owned by " + new EtcdKey(owner.kind() + " " + owner.name()));
                }
            }
        }
    }

    private void omit(KubernetesObject object, ObjectSkipReason reason, String detail) {
        omissions.putIfAbsent(object.key(), new Omission(object.key(), reason, detail));
    }

    private Optional<KubernetesObject> living(KubernetesObjectKey key) {
        return Optional.ofNullable(now.get(key)).filter(it -> !it.isTerminating());
    }

    /** The objects to write. */
    public List<KubernetesObject> missing() {
        return then.stream()
                .filter(it -> !it.livesIn(now) && !omissions.containsKey(it.key()))
                .toList();
    }

    /** The objects that still exist, or are back already. */
    public List<KubernetesObject> existing() {
        return then.stream().filter(it -> it.livesIn(now)).toList();
    }

    /** The objects that must exist in the end. */
    public List<KubernetesObject> expected() {
        return then.stream()
                .filter(it -> it.life() == KubernetesObject.Life.ACTIVE && !omissions.containsKey(it.key()))
                .filter(it -> !(it.key().describesProcess() && it.livesIn(now)))
                .toList();
    }

    public List<Omission> omissions() {
        return List.copyOf(omissions.values());
    }

    /** Names the claims that cannot get their volumes. They come back nevertheless, so that no program starts on a new and empty volume. */
    public List<String> warnings() {
        return expected().stream()
                .filter(it -> it.key().is(KubernetesObjectKey.CLAIMS))
                .flatMap(claim -> claim.holds().stream().flatMap(volume -> whyLost(claim, volume).stream()))
                .toList();
    }

    private Optional<String> whyLost(KubernetesObject claim, String name) {
        Optional<KubernetesObject> volume = living(new KubernetesObjectKey(KubernetesObjectKey.VOLUMES, "", name));
        if (volume.isPresent() && volume.get().holds().stream().allMatch(claim.uid()::equals)) {
            return Optional.empty();
        }
        return Optional.of(claim.key() + " has no data, because its volume " + new EtcdKey(name)
                + (volume.isEmpty() ? " was deleted" : " belongs to another claim")
                + ". Its pods cannot start until you replace the claim.");
    }
}
