/** Decides whether a lost cluster is restored without an operator. */
@NullMarked
package io.etcdaws.backup.restore.rules.recovery;

import org.jspecify.annotations.NullMarked;
