/** The evidence that earlier rounds have collected. */
@NullMarked
package io.etcdaws.membership.round.history;

import org.jspecify.annotations.NullMarked;
