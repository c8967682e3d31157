/**
 * Talks to etcd: probes peers and changes the membership. Contains no rules.
 *
 * <p>{@link LockedMembershipChange} explains a membership change step by step.
 */
@NullMarked
package io.etcdaws.platform.etcd.client;

import org.jspecify.annotations.NullMarked;
