/** Compares and defragments the members, and watches their disks. */
@NullMarked
package io.etcdaws.maintenance;

import org.jspecify.annotations.NullMarked;
