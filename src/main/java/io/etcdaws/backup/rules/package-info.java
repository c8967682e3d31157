/** Decides who saves and records, what is kept, and what the backup proves. */
@NullMarked
package io.etcdaws.backup.rules;

import org.jspecify.annotations.NullMarked;
