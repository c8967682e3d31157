/** The smallest IAM policy for each task of a node. */
@NullMarked
package io.etcdaws.rules.iam;

import org.jspecify.annotations.NullMarked;
