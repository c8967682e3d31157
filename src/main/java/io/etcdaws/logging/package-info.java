/** The log on standard error, as text or JSON. */
@NullMarked
package io.etcdaws.logging;

import org.jspecify.annotations.NullMarked;
