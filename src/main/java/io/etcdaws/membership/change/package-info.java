/** The actor that changes the members or the leader, and the steps of a change. */
@NullMarked
package io.etcdaws.membership.change;

import org.jspecify.annotations.NullMarked;
