/** Runs actors and threads in virtual time. */
@NullMarked
package io.etcdaws.simulation.time;

import org.jspecify.annotations.NullMarked;
