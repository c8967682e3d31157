/** Connects the commands of the backup to the stores. */
@NullMarked
package io.etcdaws.backup.ports;

import org.jspecify.annotations.NullMarked;
