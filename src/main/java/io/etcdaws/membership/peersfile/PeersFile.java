package io.etcdaws.membership.peersfile;

import java.io.IOException;
import java.util.Optional;

/** Reads and writes the peers file. */
public interface PeersFile {
    /** Writes all of the content or nothing, and returns whether the file has changed. This method blocks, and is never called concurrently. */
    boolean write(String content) throws IOException;

    /** Prepares a write without changing the file. A full disk or a mount point is only found by the write itself. */
    void checkWritable() throws IOException;

    /** Returns the text of the peers file, or empty if the file is missing, empty or unreadable. */
    Optional<String> content();
}
