/** Threads, waits, other programs and scratch space: one way to use each. */
@NullMarked
package io.etcdaws.platform.os;

import org.jspecify.annotations.NullMarked;
