/** The commands below {@code etcd-aws certificates}. */
@NullMarked
package io.etcdaws.node.certificates.commands;

import org.jspecify.annotations.NullMarked;
