/** Decides whether the members have the same data, and which one differs. */
@NullMarked
package io.etcdaws.membership.rules.comparison;

import org.jspecify.annotations.NullMarked;
