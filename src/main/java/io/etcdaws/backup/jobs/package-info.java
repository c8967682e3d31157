/** The jobs that keep the backup up to date in periodic mode. */
@NullMarked
package io.etcdaws.backup.jobs;

import org.jspecify.annotations.NullMarked;
