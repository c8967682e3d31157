/** The actor that runs the rounds: it observes, lets the rules decide, and acts. */
@NullMarked
package io.etcdaws.membership.round;

import org.jspecify.annotations.NullMarked;
