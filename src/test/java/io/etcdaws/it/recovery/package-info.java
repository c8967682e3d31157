/** Tests the automatic recovery with the packed jar. */
@NullMarked
package io.etcdaws.it.recovery;

import org.jspecify.annotations.NullMarked;
