package io.etcdaws.changes;

import io.etcdaws.etcd.KeyChange;
import java.io.IOException;
import java.time.Instant;
import java.util.OptionalLong;

/** Receives what a file of changes holds, in its order. */
public interface ChangeListener {
    /** The changes that follow belong to this revision, which the recorder had seen by that time. */
    default void revisionBegins(long revision, Instant at) throws IOException {}

    /** A change that follows has this lease. Its time to live is empty if it had ended before the recorder could ask. */
    default void lease(long id, OptionalLong seconds) throws IOException {}

    default void changed(KeyChange change) throws IOException {}

    default void hashed(RecordedHash hash) {}

    /** See {@link ChangeSource#usersVersion}. A snapshot had these users and roles when the file was written. */
    default void usersSaved(long version) {}
}
