/** Fixed schedules, which prove that they reach their situation. */
@NullMarked
package io.etcdaws.simulation.kept;

import org.jspecify.annotations.NullMarked;
