/** Creates certificates, keeps them in files and secrets, and turns on etcd's authentication. */
@NullMarked
package io.etcdaws.node.certificates;

import org.jspecify.annotations.NullMarked;
