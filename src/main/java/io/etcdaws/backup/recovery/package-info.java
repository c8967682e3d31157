/** Contains the jobs of the automatic recovery. */
@NullMarked
package io.etcdaws.backup.recovery;

import org.jspecify.annotations.NullMarked;
