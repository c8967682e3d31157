/** Decides the next step of a restore. */
@NullMarked
package io.etcdaws.backup.rules.course;

import org.jspecify.annotations.NullMarked;
