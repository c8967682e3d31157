package io.etcdaws.backup.rules.deletion;

import io.etcdaws.backup.rules.namespace.KubernetesObject;
import io.etcdaws.backup.rules.undo.KubernetesObjectKey;
import java.util.Optional;

/**
 * A write or the deletion of a Kubernetes object.
 *
 * @param written the object after a write; empty for a deletion
 */
public record KubernetesObjectChange(
        ChangeTimestamp timestamp, KubernetesObjectKey key, Optional<KubernetesObject> written, boolean created) {}
