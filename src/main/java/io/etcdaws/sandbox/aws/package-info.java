/**
 * An emulated AWS for the sandbox: one auto scaling group, and the parts of Auto Scaling, EC2 and the instance metadata
 * that etcd-aws needs.
 *
 * <p>{@link EmulatedGroup} has the state, and {@link EmulatedAws} serves it over HTTP.
 */
@NullMarked
package io.etcdaws.sandbox.aws;

import org.jspecify.annotations.NullMarked;
