/** Tests what a restore does to leases, and to the clients that hold them. */
@NullMarked
package io.etcdaws.it.leases;

import org.jspecify.annotations.NullMarked;
