package io.etcdaws.model;

import io.etcdaws.model.etcd.LocalEtcdEvidence;
import io.etcdaws.model.etcd.NextEtcdStart;
import io.etcdaws.model.tag.MemberMark;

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

    /** Returns these files as the group's mark of their member shows them: with a short log if that ends before the marked entry. */
    public ObservedFiles judgedBy(GroupRecord record) {
        DataDirectory.Identity own = dataDirectory.identity().orElse(null);
        if (own == null) {
            return this;
        }
        long marked = record.marks().values().stream()
                .filter(mark -> mark.isOf(own.member(), own.cluster()))
                .mapToLong(MemberMark::entry)
                .max()
                .orElse(0);
        return new ObservedFiles(
                dataDirectory.with(dataDirectory.examination().knowing(own, marked)),
                peersFile,
                earlier,
                nextStart,
                localEtcd);
    }
}
