/** The model of etcd, and its calibration against real etcd. */
@NullMarked
package io.etcdaws.simulation.etcd;

import org.jspecify.annotations.NullMarked;
