/** Defragments and restarts the members, watches their disks, and moves a slow leader. */
@NullMarked
package io.etcdaws.maintenance;

import org.jspecify.annotations.NullMarked;
