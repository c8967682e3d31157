/** The commands that save, list and use the backup. They read options and print results. */
@NullMarked
package io.etcdaws.backup.commands;

import org.jspecify.annotations.NullMarked;
