package io.etcdaws.platform.etcd.client;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.apache.pekko.util.ByteString;

/** The keys of a cluster that serves. All methods block. They fail with an {@code EtcdException} if etcd refuses. */
public interface KeySpace {
    /** In place of a revision: each key as it is when it is read. */
    long NOW = 0;

    /** etcd has deleted that part of its history. */
    final class Compacted extends IOException {
        public Compacted(long revision) {
            super("etcd has compacted revision " + revision);
        }
    }

    /** A transaction is above one of etcd's limits. It has changed nothing. */
    final class TooLarge extends IOException {
        public TooLarge(String message) {
            super(message);
        }
    }

    /**
     * Sets or deletes a key, unless somebody has changed it.
     *
     * @param revision of the key's last change; 0 if it must not exist
     * @param value empty to delete it
     */
    record Write(ByteString key, long revision, Optional<ByteString> value) {}

    /**
     * The result of a transaction.
     *
     * @param done for each write, whether it was made
     */
    record Written(long revision, List<Boolean> done) {}

    /** The present revision, read through a quorum. */
    long revision() throws IOException;

    /** Passes on the keys from the first one to before the end, in their order, as they were at a revision. */
    void read(ByteString first, ByteString end, long revision, EtcdWatch.Listener listener) throws IOException;

    /** Whether a key exists now, from the first one to before the end. */
    boolean hasAny(ByteString first, ByteString end) throws IOException;

    /** Passes on the changes of all keys in these revisions. Fails with {@link EtcdWatch.Compacted} if the first one is gone. */
    void readChanges(long first, long last, EtcdWatch.Listener listener) throws IOException;

    /** Makes the writes in one transaction. One that is not made does not keep the others from it. */
    Written write(List<Write> writes) throws IOException;
}
