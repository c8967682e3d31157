/** The command {@code setup} and its options. */
@NullMarked
package io.etcdaws.node.setup.commands;

import org.jspecify.annotations.NullMarked;
