/** Decides how etcd starts on a node, and which members the cluster has. {@link io.etcdaws.membership.rules.Decider} evaluates the rules. */
@NullMarked
package io.etcdaws.membership.rules;

import org.jspecify.annotations.NullMarked;
