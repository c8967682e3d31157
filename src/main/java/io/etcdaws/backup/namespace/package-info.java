/** Brings back a namespace of Kubernetes, while its controllers run. */
@NullMarked
package io.etcdaws.backup.namespace;

import org.jspecify.annotations.NullMarked;
