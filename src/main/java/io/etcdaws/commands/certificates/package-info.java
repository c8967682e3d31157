/** The commands below {@code etcd-aws certificates}. */
@NullMarked
package io.etcdaws.commands.certificates;

import org.jspecify.annotations.NullMarked;
