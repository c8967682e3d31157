/** The peers file, its formats, its lock, and the command that runs when it changes. */
@NullMarked
package io.etcdaws.peersfile;

import org.jspecify.annotations.NullMarked;
