/** What all features build on. This package has the results of the process: exit codes, JSON and the version. */
@NullMarked
package io.etcdaws.platform;

import org.jspecify.annotations.NullMarked;
