/** Decides the next step on the way to TLS, or back. */
@NullMarked
package io.etcdaws.tls.rules;

import org.jspecify.annotations.NullMarked;
