/** The rules about the marks in which the group remembers its voters. */
@NullMarked
package io.etcdaws.membership.rules.marks;

import org.jspecify.annotations.NullMarked;
