/** Computes the metrics that the alarms in CloudWatch watch. */
@NullMarked
package io.etcdaws.rules.alarms;

import org.jspecify.annotations.NullMarked;
