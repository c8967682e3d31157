/** The actors that read the instance metadata, scan the group, and probe each peer. */
@NullMarked
package io.etcdaws.membership.observe;

import org.jspecify.annotations.NullMarked;
