/** Connects the real program to the models. */
@NullMarked
package io.etcdaws.simulation.program;

import org.jspecify.annotations.NullMarked;
