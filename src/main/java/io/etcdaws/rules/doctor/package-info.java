/** Decides what needs attention: the conditions of periodic mode, and the checks of {@code doctor}. */
@NullMarked
package io.etcdaws.rules.doctor;

import org.jspecify.annotations.NullMarked;
