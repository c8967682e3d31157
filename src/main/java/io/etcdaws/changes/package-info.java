/** Records the changes between snapshots, and reads them again. */
@NullMarked
package io.etcdaws.changes;

import org.jspecify.annotations.NullMarked;
