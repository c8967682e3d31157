package io.etcdaws.membership.peersfile;

import io.etcdaws.model.Witnesses;
import java.io.IOException;
import java.util.Optional;

/** Keeps the witnesses of this node's member for the next process. Blocks. */
public interface WitnessStore {
    /** Empty if none are kept, or they cannot be read. */
    Optional<Witnesses> read();

    void write(Witnesses witnesses) throws IOException;
}
