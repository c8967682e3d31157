/** Tests the health reports with the packed jar. */
@NullMarked
package io.etcdaws.it.health;

import org.jspecify.annotations.NullMarked;
