package io.etcdaws.platform.datadir;

import io.etcdaws.model.aws.InstanceId;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;

/** The data of this node's member, as far as a restore needs it to put other data in its place. */
public interface RestoreTargetData {
    /** Whether an etcd runs with this data. */
    boolean isInUse() throws IOException;

    /**
     * Stops the etcd that runs with this data.
     *
     * @return whether none runs with it any more
     */
    boolean endEtcd() throws IOException;

    /** Returns the directory of the write-ahead log. */
    Path logDirectory();

    /** Whether any part of the data is there. */
    boolean exists() throws IOException;

    /** The directory for data that is set aside at this time. */
    Path placeForOld(Instant now);

    /**
     * Renames the data. Continues an interrupted run.
     *
     * @throws IOException if etcd is running or the rename fails
     */
    void setAside(Path kept) throws IOException;

    /** Puts a member's directory in place that was made elsewhere on the same disk, such as a restored one. */
    void adopt(Path prepared) throws IOException;

    /** Follows {@link #adopt}, for a log that has its own directory. Until then, etcd-aws refuses to start the data. Can be repeated. */
    void moveLogIntoPlace() throws IOException;

    /** Notes beside the data that it belongs to this instance. */
    void claim(InstanceId instance);
}
