/** The frame for the work of periodic mode beside the rounds. Start with {@code Job}. */
@NullMarked
package io.etcdaws.platform.jobs;

import org.jspecify.annotations.NullMarked;
