/** Faults in etcd's own settings. */
@NullMarked
package io.etcdaws.simulation.unit;

import org.jspecify.annotations.NullMarked;
