/** The terms of EC2 and Auto Scaling. */
@NullMarked
package io.etcdaws.model.aws;

import org.jspecify.annotations.NullMarked;
