package io.etcdaws.backup.restore.recovery;

import io.etcdaws.backup.restore.RestoreExecutor;
import io.etcdaws.backup.restore.ports.RestorePorts;
import io.etcdaws.model.Observation;
import io.etcdaws.model.RecordChange;
import io.etcdaws.platform.CommandFailedException;
import io.etcdaws.platform.datadir.EtcdSnapshotTool;
import java.io.Closeable;

/** Gives periodic mode what it needs for a restore. It is opened for one attempt, and its methods block. */
public interface RestorePortsProvider extends Closeable {
    RestorePorts ports() throws CommandFailedException;

    EtcdSnapshotTool tool() throws CommandFailedException;

    RestoreExecutor.Target target() throws CommandFailedException;

    /** Lets the next attempt use the files that this one has downloaded, if they are unchanged. */
    default void keepDownloads() {}

    /** Writes a part of the group's record, and returns what AWS has done, for the log. */
    String write(RecordChange change, Observation seen) throws CommandFailedException;

    /** Puts this instance in service, and returns what AWS has done, for the log. */
    String completeLaunchHook(Observation seen) throws CommandFailedException;
}
