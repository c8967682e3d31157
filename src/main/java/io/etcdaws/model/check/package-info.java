/** The results of checks, and the conditions that need an operator's attention. */
@NullMarked
package io.etcdaws.model.check;

import org.jspecify.annotations.NullMarked;
