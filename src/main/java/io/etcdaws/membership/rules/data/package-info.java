/** Decides whether the data on this node can be used. */
@NullMarked
package io.etcdaws.membership.rules.data;

import org.jspecify.annotations.NullMarked;
