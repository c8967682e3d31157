/** The schedules and faults of groups with automatic recovery. */
@NullMarked
package io.etcdaws.simulation.recovery;

import org.jspecify.annotations.NullMarked;
