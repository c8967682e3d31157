package io.etcdaws.membership.peersfile;

import io.etcdaws.model.DataDirectory.Identity;
import java.io.IOException;
import java.util.OptionalLong;

/** Keeps the highest log entry of this node's member outside its data, so that a volume that was rolled back shows. Blocks. */
public interface EntryStore {
    /** A number that changes whenever etcd writes to its files. Empty if they cannot be read. */
    OptionalLong stampOfData();

    void note(Identity of, long entry) throws IOException;
}
