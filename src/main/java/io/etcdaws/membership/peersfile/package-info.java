/** The actor that writes the peers file, the files beside it, and the command that runs when it changes. */
@NullMarked
package io.etcdaws.membership.peersfile;

import org.jspecify.annotations.NullMarked;
