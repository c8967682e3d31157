package io.etcdaws.platform.datadir;

import io.etcdaws.model.aws.InstanceId;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;

/** The data of this node's member, as far as a restore needs it to put other data in its place. */
public interface ReplaceableData {
    /** Whether an etcd runs with this data. */
    boolean isInUse() throws IOException;

    /**
     * Stops the etcd that runs with this data.
     *
     * @return whether none runs with it any more
     */
    boolean endEtcd() throws IOException;

    /**
     * Renames the data with a date. Continues an interrupted run.
     *
     * @return the new path
     * @throws IOException if etcd is running or the rename fails
     */
    Path setAside(Instant now) throws IOException;

    /** Puts a member's directory in place that was made elsewhere on the same disk, such as a restored one. */
    void adopt(Path prepared) throws IOException;

    /** Notes beside the data that it belongs to this instance. */
    void claim(InstanceId instance);
}
