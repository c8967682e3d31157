/** Groups that stay blocked, and whether {@code status} names the cause. */
@NullMarked
package io.etcdaws.simulation.cause;

import org.jspecify.annotations.NullMarked;
