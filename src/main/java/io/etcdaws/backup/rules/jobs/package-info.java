/** The protocol between the jobs of the backup. */
@NullMarked
package io.etcdaws.backup.rules.jobs;

import org.jspecify.annotations.NullMarked;
