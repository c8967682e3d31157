/** Leads a running cluster to TLS, or back. Each member takes its own steps with {@code setup}. */
@NullMarked
package io.etcdaws.tls;

import org.jspecify.annotations.NullMarked;
