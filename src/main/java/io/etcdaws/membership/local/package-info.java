/** Reads this machine's etcd: its unit, its options, its log and its data. */
@NullMarked
package io.etcdaws.membership.local;

import org.jspecify.annotations.NullMarked;
