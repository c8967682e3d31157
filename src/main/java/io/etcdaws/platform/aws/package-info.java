/** Calls the instance metadata and the APIs of AWS. Each call is one attempt, which its caller may repeat. */
@NullMarked
package io.etcdaws.platform.aws;

import org.jspecify.annotations.NullMarked;
