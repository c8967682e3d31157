/** Saves, describes, checks and prunes the snapshots of a group. */
@NullMarked
package io.etcdaws.backup.snapshot;

import org.jspecify.annotations.NullMarked;
