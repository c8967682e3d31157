package io.etcdaws.backup.rules.deletion;

import io.etcdaws.backup.rules.namespace.KubeObject;
import io.etcdaws.backup.rules.namespace.ObjectKey;
import java.util.Optional;

/**
 * A write or the deletion of a Kubernetes object.
 *
 * @param written the object after a write; empty for a deletion
 */
public record ObjectChange(Stamp stamp, ObjectKey key, Optional<KubeObject> written, boolean created) {}
