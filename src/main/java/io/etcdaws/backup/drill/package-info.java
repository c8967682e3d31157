/** Proves that the backup can be restored, without touching the cluster. */
@NullMarked
package io.etcdaws.backup.drill;

import org.jspecify.annotations.NullMarked;
