/** Runs commands on the members of a group, from the machine of an operator. */
@NullMarked
package io.etcdaws.remote;

import org.jspecify.annotations.NullMarked;
