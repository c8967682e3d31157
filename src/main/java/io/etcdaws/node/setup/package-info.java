/** Carries out {@code setup}: {@link io.etcdaws.node.setup.SetupPlanner} reads and checks, and {@link io.etcdaws.node.setup.SetupStepBuilder} changes. */
@NullMarked
package io.etcdaws.node.setup;

import org.jspecify.annotations.NullMarked;
