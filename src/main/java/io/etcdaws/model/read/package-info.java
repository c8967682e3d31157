/** The result of reading something that may be missing or unreadable. */
@NullMarked
package io.etcdaws.model.read;

import org.jspecify.annotations.NullMarked;
