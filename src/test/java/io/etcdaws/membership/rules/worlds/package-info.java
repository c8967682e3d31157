/** Checks the rules in all small worlds. */
@NullMarked
package io.etcdaws.membership.rules.worlds;

import org.jspecify.annotations.NullMarked;
