/** Puts the features together: all commands, all jobs, one-shot mode and periodic mode. */
@NullMarked
package io.etcdaws.startup.wiring;

import org.jspecify.annotations.NullMarked;
