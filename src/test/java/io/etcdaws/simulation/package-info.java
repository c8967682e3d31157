/**
 * Simulates whole groups. The real rules and execution run in virtual time, against models of AWS and etcd with
 * realistic faults. Each seed defines one schedule; see {@link io.etcdaws.simulation.Simulation}.
 */
@NullMarked
package io.etcdaws.simulation;

import org.jspecify.annotations.NullMarked;
