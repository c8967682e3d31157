/** What the guards of a start of etcd know, and what they answer. {@code StartGate} lists the guards. */
@NullMarked
package io.etcdaws.membership.rules.start;

import org.jspecify.annotations.NullMarked;
