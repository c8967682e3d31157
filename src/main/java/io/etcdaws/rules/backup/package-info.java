/** Decides who saves a snapshot, which ones are kept, and which data is restored. */
@NullMarked
package io.etcdaws.rules.backup;

import org.jspecify.annotations.NullMarked;
