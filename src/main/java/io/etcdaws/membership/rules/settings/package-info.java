/** Decides whether etcd's own settings fit its cluster. */
@NullMarked
package io.etcdaws.membership.rules.settings;

import org.jspecify.annotations.NullMarked;
