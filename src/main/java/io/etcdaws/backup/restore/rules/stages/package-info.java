/** Decides the next step of a restore. */
@NullMarked
package io.etcdaws.backup.restore.rules.stages;

import org.jspecify.annotations.NullMarked;
