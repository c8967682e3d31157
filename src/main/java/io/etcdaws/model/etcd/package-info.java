/** The terms of etcd. */
@NullMarked
package io.etcdaws.model.etcd;

import org.jspecify.annotations.NullMarked;
