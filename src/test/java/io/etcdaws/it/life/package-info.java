/** Runs the whole life of a cluster with the packed jar, in each set-up that the manual offers. */
@NullMarked
package io.etcdaws.it.life;

import org.jspecify.annotations.NullMarked;
