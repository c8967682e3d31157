/** Reads and writes files safely. */
@NullMarked
package io.etcdaws.files;

import org.jspecify.annotations.NullMarked;
