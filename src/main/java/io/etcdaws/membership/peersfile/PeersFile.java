package io.etcdaws.membership.peersfile;

import java.io.IOException;
import java.util.Optional;

/** The peers file. */
public interface PeersFile {
    /** Writes all of the content or nothing, and returns whether the file has changed. Blocks. Never called twice at once. */
    boolean write(String content) throws IOException;

    /** Prepares a write without changing the file. A full disk or a mount point is only found by the write itself. */
    void checkWritable() throws IOException;

    /** Empty if there is no file or no content. */
    Optional<String> content();
}
