/** Reads what a node reports about itself and its cluster: metrics, audit lines and endpoints. */
@NullMarked
package io.etcdaws.node.reports;

import org.jspecify.annotations.NullMarked;
