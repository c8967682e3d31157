/** The time that is no date. All other packages of the model may use it. */
@NullMarked
package io.etcdaws.model.time;

import org.jspecify.annotations.NullMarked;
