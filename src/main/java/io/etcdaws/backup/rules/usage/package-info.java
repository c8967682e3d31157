/** Adds up what fills etcd's database, and decides which step would help. */
@NullMarked
package io.etcdaws.backup.rules.usage;

import org.jspecify.annotations.NullMarked;
