/** Protocol buffers as etcd uses them in its calls and in its files. */
@NullMarked
package io.etcdaws.platform.protobuf;

import org.jspecify.annotations.NullMarked;
