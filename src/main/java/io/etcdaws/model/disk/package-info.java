/** What the files of this node say. */
@NullMarked
package io.etcdaws.model.disk;

import org.jspecify.annotations.NullMarked;
