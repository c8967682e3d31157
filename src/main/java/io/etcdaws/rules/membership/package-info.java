/** Decides how etcd starts on a node, and which members the cluster has. {@link io.etcdaws.rules.membership.Decider} evaluates the rules. */
@NullMarked
package io.etcdaws.rules.membership;

import org.jspecify.annotations.NullMarked;
