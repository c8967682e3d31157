/** Reads and writes files safely. */
@NullMarked
package io.etcdaws.platform.files;

import org.jspecify.annotations.NullMarked;
