/** Tests certificates and networks with the packed jar. */
@NullMarked
package io.etcdaws.it.node;

import org.jspecify.annotations.NullMarked;
