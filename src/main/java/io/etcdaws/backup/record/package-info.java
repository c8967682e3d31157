/** Watches etcd, and saves the changes between snapshots. */
@NullMarked
package io.etcdaws.backup.record;

import org.jspecify.annotations.NullMarked;
