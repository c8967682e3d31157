/** Finds the client endpoints of a cluster, and formats them for their consumers. */
@NullMarked
package io.etcdaws.rules.endpoints;

import org.jspecify.annotations.NullMarked;
