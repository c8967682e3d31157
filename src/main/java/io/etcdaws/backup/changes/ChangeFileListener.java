package io.etcdaws.backup.changes;

import io.etcdaws.backup.rules.ChangeFileTimeBounds;
import io.etcdaws.platform.etcd.KeyChange;
import java.io.IOException;
import java.time.Instant;
import java.util.OptionalLong;

/** Receives what a file of changes holds, in its order. */
public interface ChangeFileListener {
    /** The changes that follow belong to this revision, which the recorder had seen by that time. */
    default void revisionBegins(long revision, Instant at) throws IOException {}

    /** What the recorder has learned about a lease that changes use. Its time to live is empty if it had ended, or etcd did not answer. */
    default void lease(long id, OptionalLong seconds) throws IOException {}

    /** The same after the last revision that is passed on. */
    default void laterLease(long id, OptionalLong seconds) {}

    default void changed(KeyChange change) throws IOException {}

    default void hashed(RecordedKeyHash hash) {}

    /** Files of earlier versions do not have this. */
    default void timed(ChangeFileTimeBounds times) {}
}
