/** What a run of rounds gets from outside, and to whom it reports. */
@NullMarked
package io.etcdaws.membership.round.ports;

import org.jspecify.annotations.NullMarked;
