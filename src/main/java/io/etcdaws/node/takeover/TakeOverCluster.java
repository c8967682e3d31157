package io.etcdaws.node.takeover;

import io.etcdaws.backup.store.SnapshotStore;
import io.etcdaws.model.PeerState;
import io.etcdaws.model.RecordChange;
import io.etcdaws.model.ScalingGroup;
import io.etcdaws.model.etcd.HostAddress;
import io.etcdaws.model.read.ReadResult;
import io.etcdaws.node.rules.setup.SetupOptions;
import io.etcdaws.node.rules.takeover.TakeOverPreflight;
import io.etcdaws.platform.cli.CommandSession;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;

/** The cluster that is taken over, and its group. */
public interface TakeOverCluster {
    interface Opener {
        /** The cluster as etcd-aws sees it with these variables of its settings file, in a run with these options. */
        TakeOverCluster connect(CommandSession session, SetupOptions options, Map<String, String> settings)
                throws IOException;
    }

    TakeOverPreflight survey();

    /** Asks no member. */
    ScalingGroup group();

    /** Asks both ports, and needs no AWS. */
    PeerState probe(HostAddress address);

    void write(String group, RecordChange change);

    /** See {@link SnapshotStore#whyOpen}. The settings must name a location. */
    ReadResult<String> whyBackupIsOpen() throws IOException;

    /** Tries once to take the membership lock, which expires by itself. Returns its other holder, if it has one. */
    Optional<String> lock(Duration time) throws IOException;

    /** Releases the lock, if this node has it and can do so. */
    void unlock();
}
