/** Creates the actors of one-shot and periodic mode from the settings, and runs them. */
@NullMarked
package io.etcdaws.assembly;

import org.jspecify.annotations.NullMarked;
