/** Measures what fills a copy of etcd's database. */
@NullMarked
package io.etcdaws.backup.usage;

import org.jspecify.annotations.NullMarked;
