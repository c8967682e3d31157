/** Contains the jobs of the automatic recovery. */
@NullMarked
package io.etcdaws.backup.restore.recovery;

import org.jspecify.annotations.NullMarked;
