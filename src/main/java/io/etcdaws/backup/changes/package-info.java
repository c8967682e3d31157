/** The files with recorded changes: their format, and how they are fetched and dated. */
@NullMarked
package io.etcdaws.backup.changes;

import org.jspecify.annotations.NullMarked;
