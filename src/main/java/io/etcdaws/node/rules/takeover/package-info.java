/** Decides with which settings, and when, {@code setup} takes over an etcd that it has not installed. */
@NullMarked
package io.etcdaws.node.rules.takeover;

import org.jspecify.annotations.NullMarked;
