package io.etcdaws.membership.peersfile;

import io.etcdaws.model.DataDirectory.Identity;
import java.io.IOException;
import java.util.OptionalLong;

/** Keeps the highest log entry of this node's member outside its data, to detect a volume that was rolled back. Its calls block. */
public interface HighestLogIndexStore {
    /** Returns a number that changes whenever etcd writes to its files, or empty if they cannot be read. */
    OptionalLong stampOfData();

    void note(Identity of, long entry) throws IOException;

    /** Returns the last entry that the note or the files of a stopped etcd show this member to have applied, or 0 if they show none. */
    long lastApplied(Identity of);
}
