/** The invariants, and the excuses that they allow. */
@NullMarked
package io.etcdaws.simulation.checker;

import org.jspecify.annotations.NullMarked;
