package io.etcdaws.backup.record;

import io.etcdaws.backup.rules.UsersFileName;
import io.etcdaws.backup.snapshot.SnapshotRepository;
import io.etcdaws.model.etcd.ClusterId;
import io.etcdaws.model.etcd.DatabaseStatus;
import io.etcdaws.platform.datadir.AuthBuckets;
import io.etcdaws.platform.datadir.RunningDatabase;
import io.etcdaws.platform.etcd.client.ChangeSource;
import io.etcdaws.platform.os.Retry;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Saves the users and roles of this node's member, because a watch does not show them. Each node does so, whichever records the changes. Only etcd's
 * database has the passwords, so a node that cannot read it asks for a snapshot instead.
 */
final class UsersRecorder {
    private static final Logger log = LoggerFactory.getLogger(UsersRecorder.class);

    /** etcd commits its database ten times a second. */
    private static final Duration FOR_A_COMMIT = Duration.ofMillis(500);

    private static final Duration PAUSE = Duration.ofMillis(25);
    private static final long NONE = -1;

    private final SnapshotRepository snapshots;
    private final ClusterId cluster;
    private final ChangeRecorder.Parts parts;
    private final ExtraSnapshotRequester requests;
    private long saved = NONE;

    /** The highest revision that the last look into the database has shown, or {@link #NONE} if it was not readable. */
    private long seenUpTo = NONE;

    UsersRecorder(
            SnapshotRepository snapshots,
            ClusterId cluster,
            ChangeRecorder.Parts parts,
            ExtraSnapshotRequester requests) {
        this.snapshots = snapshots;
        this.cluster = cluster;
        this.parts = parts;
        this.requests = requests;
    }

    /** Saves the users that the database has now. */
    void save() throws IOException {
        Optional<RunningDatabase.State> state = parts.database().read(cluster, saved);
        seenUpTo = state.map(RunningDatabase.State::revision).orElse(NONE);
        AuthBuckets users = state.flatMap(RunningDatabase.State::users).orElse(null);
        if (users == null) {
            return;
        }
        if (!DatabaseStatus.neverHadUsers(users.version())) {
            UsersFileName file =
                    new UsersFileName(users.version(), seenUpTo, parts.clock().wallClock());
            ClusterId history = snapshots.historiesOf(cluster).presentOf(cluster);
            if (snapshots.changesOf(history).users().writeOnce(file, users)) {
                log.info("saved etcd's users and roles (version {})", users.version());
            }
        }
        saved = users.version();
    }

    /** Saves the users that the member had at a revision, so that no change reaches the backup before an earlier change of the users. */
    void saveBefore(long revision) throws IOException {
        Retry retry = Retry.within(FOR_A_COMMIT, PAUSE);
        do {
            save();
        } while (saved != NONE && seenUpTo < revision && retry.pause());
    }

    /** Asks the member for the version of its users, unless its database has shown a revision, and so all that came before it. */
    void askUnlessSeen(long revision, ChangeSource member) throws IOException {
        saveBefore(revision);
        if (seenUpTo < revision) {
            long version = member.usersVersion(requests.usersSeen());
            if (version != saved) {
                requests.sawUsers(version);
            }
        }
    }
}
