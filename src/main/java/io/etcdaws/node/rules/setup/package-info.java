/** Decides what {@code setup} does to a machine: its disk, its settings, its units, and the restart of its etcd. */
@NullMarked
package io.etcdaws.node.rules.setup;

import org.jspecify.annotations.NullMarked;
