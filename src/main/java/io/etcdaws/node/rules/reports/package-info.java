/** Computes what a node reports: metrics for alarms, client endpoints, and IAM policies. */
@NullMarked
package io.etcdaws.node.rules.reports;

import org.jspecify.annotations.NullMarked;
