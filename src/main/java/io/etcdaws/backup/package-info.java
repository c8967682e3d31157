/** Snapshots and recorded changes, and the ways back. All who read a backup ask {@code BackupReader}. */
@NullMarked
package io.etcdaws.backup;

import org.jspecify.annotations.NullMarked;
