/** Decides what the lifecycle of an instance and its group allows. */
@NullMarked
package io.etcdaws.membership.rules.lifecycle;

import org.jspecify.annotations.NullMarked;
