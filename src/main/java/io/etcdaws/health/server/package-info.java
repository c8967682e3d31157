/** Health, metrics, status and a status page over HTTP. Read-only. */
@NullMarked
package io.etcdaws.health.server;

import org.jspecify.annotations.NullMarked;
