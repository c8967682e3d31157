/** Starts the process, and makes that fast with a class archive. */
@NullMarked
package io.etcdaws.startup;

import org.jspecify.annotations.NullMarked;
