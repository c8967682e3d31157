/** Reads and checks the settings: the defaults, the configuration file, the environment and the command line. */
@NullMarked
package io.etcdaws.platform.config;

import org.jspecify.annotations.NullMarked;
