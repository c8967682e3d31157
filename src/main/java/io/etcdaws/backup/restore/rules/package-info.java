/** Decides which data a restore uses, and whether its result is proven. */
@NullMarked
package io.etcdaws.backup.restore.rules;

import org.jspecify.annotations.NullMarked;
