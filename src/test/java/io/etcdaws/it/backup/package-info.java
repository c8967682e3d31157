/** Tests the backup with the packed jar. */
@NullMarked
package io.etcdaws.it.backup;

import org.jspecify.annotations.NullMarked;
