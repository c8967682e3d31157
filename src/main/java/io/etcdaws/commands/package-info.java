/** One class for each command. {@link io.etcdaws.commands.Commands} lists them. */
@NullMarked
package io.etcdaws.commands;

import org.jspecify.annotations.NullMarked;
