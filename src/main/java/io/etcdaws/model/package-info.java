/** The terms of etcd on an auto scaling group, and what a node observes. Pure values: no clock, input, output, logging or actors. */
@NullMarked
package io.etcdaws.model;

import org.jspecify.annotations.NullMarked;
