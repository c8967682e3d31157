/** Builds the initial cluster with which etcd starts. */
@NullMarked
package io.etcdaws.membership.rules.initial;

import org.jspecify.annotations.NullMarked;
