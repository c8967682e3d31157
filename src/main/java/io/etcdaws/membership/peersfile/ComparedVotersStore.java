package io.etcdaws.membership.peersfile;

import io.etcdaws.model.LastComparedVoters;
import java.io.IOException;
import java.util.Optional;

/** Keeps the {@link LastComparedVoters} of this node's member for the next process. Its calls block. */
public interface ComparedVotersStore {
    /** Returns the stored voters, or empty if none are stored or they cannot be read. */
    Optional<LastComparedVoters> read();

    void write(LastComparedVoters lastComparedVoters) throws IOException;
}
