/** Real etcd judges the rules about its options. */
@NullMarked
package io.etcdaws.it.options;

import org.jspecify.annotations.NullMarked;
