/** The calls to etcd that a round needs, with their results and failures. */
@NullMarked
package io.etcdaws.platform.etcd;

import org.jspecify.annotations.NullMarked;
