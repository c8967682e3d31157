/** Compares the members' data, which decides who gets a vote and who is rebuilt. */
@NullMarked
package io.etcdaws.membership.compare;

import org.jspecify.annotations.NullMarked;
