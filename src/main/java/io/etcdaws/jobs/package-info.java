/** The work of periodic mode beside the rounds. Start with {@link io.etcdaws.jobs.Job}. */
@NullMarked
package io.etcdaws.jobs;

import org.jspecify.annotations.NullMarked;
