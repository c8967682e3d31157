package io.etcdaws.backup.rules.namespace;

import io.etcdaws.backup.rules.undo.KubernetesObjectKey;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * What an undo must know about a Kubernetes object. It holds no secret.
 *
 * @param revision of its last change
 * @param uid empty if the value cannot be read, as when it is encrypted
 * @param holds what no other object may have: the addresses and node ports of a service, the name of a claim's volume, or the UID of a
 *     volume's claim
 */
public record KubernetesObject(
        KubernetesObjectKey key, long revision, String uid, Life life, List<Owner> owners, List<String> holds) {
    public enum Life {
        ACTIVE,
        /** It has a lease of etcd, as events do. */
        EXPIRING,
        /** Its deletion was requested. */
        MARKED,
        /** It is a marked namespace whose objects a controller has begun to delete. */
        EMPTYING;

        public boolean isTerminating() {
            return this == MARKED || this == EMPTYING;
        }
    }

    public record Owner(String kind, String name, String uid, boolean isController) {
        /** Whether an object without a readable UID is the owner. A plural may change the last letter of its kind. */
        boolean mayBe(KubernetesObjectKey key) {
            String stem = kind.substring(0, Math.max(0, kind.length() - 1)).toLowerCase(Locale.ROOT);
            return key.name().equals(name) && key.kind().startsWith(stem);
        }
    }

    public boolean isReadable() {
        return !uid.isEmpty();
    }

    public boolean isTerminating() {
        return life.isTerminating();
    }

    /** Whether it describes a process, and a controller replaces it. */
    public boolean isMadeByController() {
        return key.describesProcess() && owners.stream().anyMatch(Owner::isController);
    }

    /** Whether it is not known to be another object of the same name. */
    boolean mayBe(KubernetesObject other) {
        return !isReadable() || !other.isReadable() || uid.equals(other.uid);
    }

    /** Whether this object is among the present ones, and is not being deleted. */
    public boolean livesIn(Map<KubernetesObjectKey, KubernetesObject> present) {
        KubernetesObject now = present.get(key);
        return now != null && mayBe(now) && !now.isTerminating();
    }
}
