/** Finds the largest deletion in a history, and the command that undoes it. */
@NullMarked
package io.etcdaws.backup.rules.deletion;

import org.jspecify.annotations.NullMarked;
