/** Tests maintenance with the packed jar. */
@NullMarked
package io.etcdaws.it.maintenance;

import org.jspecify.annotations.NullMarked;
