package io.etcdaws.membership.peersfile;

import io.etcdaws.model.LastComparedVoters;
import io.etcdaws.model.read.ReadResult;
import java.io.IOException;

/** Keeps the {@link LastComparedVoters} of this node's member for the next process. Its calls block. */
public interface ComparedVotersStore {
    ReadResult<LastComparedVoters> read();

    void write(LastComparedVoters lastComparedVoters) throws IOException;
}
