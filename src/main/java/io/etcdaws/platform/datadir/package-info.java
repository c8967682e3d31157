/** etcd on this machine: its data directory, its database, its process and its tools. */
@NullMarked
package io.etcdaws.platform.datadir;

import org.jspecify.annotations.NullMarked;
