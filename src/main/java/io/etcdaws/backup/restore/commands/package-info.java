/** The commands that restore, export or inspect the data of a backup. They read options and print results. */
@NullMarked
package io.etcdaws.backup.restore.commands;

import org.jspecify.annotations.NullMarked;
