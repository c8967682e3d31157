/** The actor that extends the launch hook. */
@NullMarked
package io.etcdaws.membership.launch;

import org.jspecify.annotations.NullMarked;
