/** Decides whether all is well: the checks and the verdict. */
@NullMarked
package io.etcdaws.health.rules;

import org.jspecify.annotations.NullMarked;
