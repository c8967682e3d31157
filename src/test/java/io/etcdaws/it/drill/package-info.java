/** Tests the drill and the scratch etcd. */
@NullMarked
package io.etcdaws.it.drill;

import org.jspecify.annotations.NullMarked;
