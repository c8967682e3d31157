package io.etcdaws.model;

import io.etcdaws.model.etcd.LocalEtcdEvidence;
import io.etcdaws.model.etcd.NextEtcdStart;

/** The part of an {@link Observation} that was read on this machine. */
public record ObservedFiles(
        DataDirectory dataDirectory, PeersFileState peersFile, NextEtcdStart nextStart, LocalEtcdEvidence localEtcd) {
    /** As a round reads it. */
    public ObservedFiles(DataDirectory dataDirectory, PeersFileState peersFile, NextEtcdStart nextStart) {
        this(dataDirectory, peersFile, nextStart, LocalEtcdEvidence.NONE);
    }
}
