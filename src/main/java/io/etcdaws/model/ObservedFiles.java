package io.etcdaws.model;

import io.etcdaws.model.etcd.LocalEtcdEvidence;
import io.etcdaws.model.etcd.NextEtcdStart;

/** The part of an {@link Observation} that was read on this machine. */
public record ObservedFiles(
        DataDirectory dataDirectory,
        PeersFileState peersFile,
        EarlierStart earlier,
        NextEtcdStart nextStart,
        LocalEtcdEvidence localEtcd) {

    /** For a node on which no earlier start has left anything. */
    public ObservedFiles(DataDirectory dataDirectory, PeersFileState peersFile, NextEtcdStart nextStart) {
        this(dataDirectory, peersFile, EarlierStart.NONE, nextStart, LocalEtcdEvidence.NONE);
    }
}
