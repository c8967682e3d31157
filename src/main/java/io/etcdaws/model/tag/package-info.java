/** What the tags of the group say about a pause or a restore. */
@NullMarked
package io.etcdaws.model.tag;

import org.jspecify.annotations.NullMarked;
