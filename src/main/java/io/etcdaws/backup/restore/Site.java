package io.etcdaws.backup.restore;

import io.etcdaws.backup.replay.Replay;
import io.etcdaws.backup.snapshot.Drill;
import io.etcdaws.backup.snapshot.Snapshots;
import io.etcdaws.backup.store.SnapshotStore;
import io.etcdaws.model.ClusterTag;
import io.etcdaws.model.Observation;
import io.etcdaws.model.PeerState;
import io.etcdaws.model.etcd.Address;
import io.etcdaws.platform.CommandFailed;
import io.etcdaws.platform.cli.Progress;
import io.etcdaws.platform.datadir.EtcdTool;
import io.etcdaws.platform.etcd.MemberSnapshot;
import io.etcdaws.platform.etcd.client.ChangeSource;
import io.etcdaws.platform.os.Threads;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Supplier;

/** What a restore needs from AWS, the peers, this machine and the operator. All methods block. */
public interface Site {
    /** Observes the group, its peers and this node as they are now. */
    Observation observe() throws CommandFailed;

    void writeTag(ClusterTag tag, Observation observation) throws CommandFailed;

    Map<Address, PeerState> probe(Set<Address> addresses);

    /** The revision of the data that the member at an address holds; empty if it does not report one. */
    OptionalLong revision(Address address);

    /** See {@link ChangeSource#usersVersion}; empty if the member does not answer. */
    OptionalLong usersVersion(Address member);

    /** The revision of the cluster that serves, read through a quorum; empty if none does. */
    Optional<ChangeSource.Confirmed> confirmed(Observation observation);

    /** Begins to read a snapshot from a member. Fails with an {@code EtcdException}. */
    MemberSnapshot snapshotOf(Address member);

    /** The group's snapshots; empty if no location is configured. */
    Optional<Snapshots> snapshots(Observation observation);

    /** The same, but never as they were at an earlier time. */
    default Optional<Snapshots> snapshotsForSaving(Observation observation) {
        return snapshots(observation);
    }

    SnapshotStore store(URI location);

    InputStream standardInput();

    /** Takes the lock that keeps other runs of this program from deciding how etcd starts, if it is free. */
    boolean tryLock();

    void unlock();

    /** See {@code ScratchEtcd#requireMemory}. */
    void requireMemory(long size) throws IOException, Drill.Skipped;

    /** See {@code ScratchEtcd#serve}. */
    Optional<String> serveInScratch(Path dataDirectory) throws IOException, Drill.Skipped;

    /** Fails if etcd is not installed. */
    Replay replay(EtcdTool tool) throws IOException;

    /** Clears the alarms that other members than this node's have raised. A failure is only logged. */
    void endOldAlarms(Observation observation);

    void say(String line);

    Progress progress(String label);

    boolean confirm(String question) throws CommandFailed;

    default Instant now() {
        return Instant.now();
    }

    /** Measures waits, because the wall clock may step. */
    default Supplier<Duration> stopwatch() {
        return Threads.stopwatch();
    }

    default void sleep(Duration time) {
        Threads.sleep(time);
    }
}
