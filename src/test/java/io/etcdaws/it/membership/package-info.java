/** Tests membership with the packed jar. */
@NullMarked
package io.etcdaws.it.membership;

import org.jspecify.annotations.NullMarked;
