package io.etcdaws.backup.rules.namespace;

import io.etcdaws.backup.rules.undo.Key;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Decides which objects of a namespace come back. An object that exists is never overwritten. */
public final class NamespacePlan {
    /** An object that stays away. The detail names what is in its way, or is empty. */
    public record Omission(ObjectKey key, Obstacle obstacle, String detail) {}

    private final List<KubeObject> then;
    private final Map<ObjectKey, KubeObject> now;
    private final Map<String, ObjectKey> servicesByAddress = new HashMap<>();
    private final Map<ObjectKey, Omission> omissions = new LinkedHashMap<>();

    /** Takes the namespace's objects as they were, and the present objects that {@link #needs} names. */
    public NamespacePlan(List<KubeObject> then, Map<ObjectKey, KubeObject> now) {
        this.then = then;
        this.now = now;
        now.values().stream()
                .filter(it -> it.key().is(ObjectKey.SERVICES))
                .forEach(service -> service.holds().forEach(address -> servicesByAddress.put(address, service.key())));
        missing().forEach(this::checkAlone);
        checkOwners();
    }

    /** Whether a present object can matter for the plan. */
    public static boolean needs(Namespace namespace, ObjectKey key) {
        return key.namespace().isEmpty() || key.namespace().equals(namespace.name()) || key.is(ObjectKey.SERVICES);
    }

    private void checkAlone(KubeObject object) {
        ObjectKey key = object.key();
        KubeObject present = now.get(key);
        if (object.life() != KubeObject.Life.ACTIVE) {
            omit(object, object.isTerminating() ? Obstacle.WAS_TERMINATING : Obstacle.EXPIRES, "");
        } else if (object.isMadeByController()) {
            omit(object, Obstacle.REPLACED_BY_CONTROLLER, "");
        } else if (present != null) {
            omit(object, present.isTerminating() ? Obstacle.STILL_TERMINATING : Obstacle.NAME_TAKEN, "");
        } else if (key.definition().filter(it -> living(it).isEmpty()).isPresent()) {
            omit(object, Obstacle.DEFINITION_GONE, "");
        } else if (key.is(ObjectKey.SERVICES)) {
            checkAddresses(object);
        }
    }

    private void checkAddresses(KubeObject service) {
        for (String address : service.holds()) {
            ObjectKey other = servicesByAddress.get(address);
            if (other != null) {
                omit(
                        service,
                        Obstacle.ADDRESS_TAKEN,
                        new Key(address) + " belongs to " + other + " in namespace " + new Key(other.namespace()));
            }
        }
    }

    /** The garbage collector keeps an object while any of its owners exists. */
    private void checkOwners() {
        Ownership past = new Ownership(then);
        Ownership present = new Ownership(
                now.values().stream().filter(it -> !it.isTerminating()).toList());
        for (int known = -1; known < omissions.size(); ) {
            known = omissions.size();
            for (KubeObject object : missing()) {
                List<ObjectKey> owners = past.ownersOf(object);
                if (!object.owners().isEmpty()
                        && present.ownersOf(object).isEmpty()
                        && owners.stream().allMatch(omissions::containsKey)) {
                    KubeObject.Owner owner = object.owners().get(0);
                    omit(
                            object,
                            owners.isEmpty() ? Obstacle.OWNER_GONE : Obstacle.OWNER_STAYS_AWAY,
                            "owned by " + new Key(owner.kind() + " " + owner.name()));
                }
            }
        }
    }

    private void omit(KubeObject object, Obstacle obstacle, String detail) {
        omissions.putIfAbsent(object.key(), new Omission(object.key(), obstacle, detail));
    }

    private Optional<KubeObject> living(ObjectKey key) {
        return Optional.ofNullable(now.get(key)).filter(it -> !it.isTerminating());
    }

    /** The objects to write. */
    public List<KubeObject> missing() {
        return then.stream()
                .filter(it -> !it.livesIn(now) && !omissions.containsKey(it.key()))
                .toList();
    }

    /** The objects that still exist, or are back already. */
    public List<KubeObject> existing() {
        return then.stream().filter(it -> it.livesIn(now)).toList();
    }

    /** The objects that must exist in the end. */
    public List<KubeObject> expected() {
        return then.stream()
                .filter(it -> it.life() == KubeObject.Life.ACTIVE && !omissions.containsKey(it.key()))
                .filter(it -> !(it.key().describesProcess() && it.livesIn(now)))
                .toList();
    }

    public List<Omission> omissions() {
        return List.copyOf(omissions.values());
    }

    /** Names the claims that cannot get their volumes. They come back nevertheless, so that no program starts on a new and empty volume. */
    public List<String> warnings() {
        return expected().stream()
                .filter(it -> it.key().is(ObjectKey.CLAIMS))
                .flatMap(claim -> claim.holds().stream().flatMap(volume -> whyLost(claim, volume).stream()))
                .toList();
    }

    private Optional<String> whyLost(KubeObject claim, String name) {
        Optional<KubeObject> volume = living(new ObjectKey(ObjectKey.VOLUMES, "", name));
        if (volume.isPresent() && volume.get().holds().stream().allMatch(claim.uid()::equals)) {
            return Optional.empty();
        }
        return Optional.of(claim.key() + " has no data, because its volume " + new Key(name)
                + (volume.isEmpty() ? " was deleted" : " belongs to another claim")
                + ". Its pods cannot start until you replace the claim.");
    }
}
