/** Carries out {@code setup --take-over}: {@link io.etcdaws.node.takeover.TakeOverPlan} reads and checks, and {@link io.etcdaws.node.takeover.TakeOverSteps} changes. */
@NullMarked
package io.etcdaws.node.takeover;

import org.jspecify.annotations.NullMarked;
