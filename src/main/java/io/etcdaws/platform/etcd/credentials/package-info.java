/** Reads the certificates, keys and passwords for etcd. */
@NullMarked
package io.etcdaws.platform.etcd.credentials;

import org.jspecify.annotations.NullMarked;
