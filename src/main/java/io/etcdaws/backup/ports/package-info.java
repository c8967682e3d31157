/** Connects the restore and the commands of the backup to AWS, the peers, the stores, this machine and the operator. */
@NullMarked
package io.etcdaws.backup.ports;

import org.jspecify.annotations.NullMarked;
