/** Adds recorded changes to a snapshot through the write-ahead log of a scratch etcd. */
@NullMarked
package io.etcdaws.backup.restore.replay;

import org.jspecify.annotations.NullMarked;
