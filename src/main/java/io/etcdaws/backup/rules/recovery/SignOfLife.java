package io.etcdaws.backup.rules.recovery;

import io.etcdaws.model.etcd.ClusterId;
import java.time.Instant;

/** The proof, by a read through a quorum, that a cluster served at a time, and had acknowledged no later revision before it. */
public record SignOfLife(Instant at, ClusterId cluster, long revision) {}
