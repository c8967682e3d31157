/** The commands {@code status} and {@code doctor}, and the collector of their facts. */
@NullMarked
package io.etcdaws.health;

import org.jspecify.annotations.NullMarked;
