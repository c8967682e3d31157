/** The machines of the sandbox: their processes, disks and network. */
@NullMarked
package io.etcdaws.sandbox.machine;

import org.jspecify.annotations.NullMarked;
