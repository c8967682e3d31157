/** Decides when a member is taken out of service for a moment, for a defragmentation or a restart. */
@NullMarked
package io.etcdaws.maintenance.rules;

import org.jspecify.annotations.NullMarked;
