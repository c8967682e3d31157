/** Which keys a command means, what an undo does with each, and how their history is summed up. */
@NullMarked
package io.etcdaws.backup.rules.undo;

import org.jspecify.annotations.NullMarked;
