/** etcd's data directory: whose data it holds, and which process uses it. */
@NullMarked
package io.etcdaws.datadir;

import org.jspecify.annotations.NullMarked;
