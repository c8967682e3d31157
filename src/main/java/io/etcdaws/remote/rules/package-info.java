/** Decides which commands may run through Systems Manager, and on which members. */
@NullMarked
package io.etcdaws.remote.rules;

import org.jspecify.annotations.NullMarked;
