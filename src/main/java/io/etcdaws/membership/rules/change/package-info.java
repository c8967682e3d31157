/** Decides which change of the members is safe, and which node makes it. */
@NullMarked
package io.etcdaws.membership.rules.change;

import org.jspecify.annotations.NullMarked;
