/** Keeps the HAProxy of a proxy in line with the members. No client's traffic passes through etcd-aws. */
@NullMarked
package io.etcdaws.proxy;

import org.jspecify.annotations.NullMarked;
