/** The log on standard error, as text or JSON. */
@NullMarked
package io.etcdaws.platform.logging;

import org.jspecify.annotations.NullMarked;
