/** Keeps files by name, in a directory or in an S3 bucket. */
@NullMarked
package io.etcdaws.backup.store;

import org.jspecify.annotations.NullMarked;
