/** A problem, its fix, and the commands that a fix can advise. */
@NullMarked
package io.etcdaws.model.advice;

import org.jspecify.annotations.NullMarked;
