/** Restores a snapshot on one node as a new cluster, which the other nodes join. */
@NullMarked
package io.etcdaws.backup.restore;

import org.jspecify.annotations.NullMarked;
