/** etcd's options as text, in each format of the peers file. */
@NullMarked
package io.etcdaws.platform.etcd.options;

import org.jspecify.annotations.NullMarked;
