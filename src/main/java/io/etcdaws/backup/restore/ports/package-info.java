/** Connects the restore to AWS, the peers, this machine and the operator. */
@NullMarked
package io.etcdaws.backup.restore.ports;

import org.jspecify.annotations.NullMarked;
