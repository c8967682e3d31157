/** Decides which objects of a Kubernetes namespace come back, and in which order. */
@NullMarked
package io.etcdaws.backup.rules.namespace;

import org.jspecify.annotations.NullMarked;
