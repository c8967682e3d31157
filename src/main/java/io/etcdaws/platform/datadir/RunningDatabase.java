package io.etcdaws.platform.datadir;

import io.etcdaws.model.etcd.ClusterId;
import java.io.IOException;
import java.util.Optional;

/** The database of this node's member, as far as its etcd has committed it. Its methods block. */
public interface RunningDatabase {
    /** For a node that cannot see etcd's data. */
    RunningDatabase HIDDEN = (_, _) -> Optional.empty();

    /**
     * One committed state.
     *
     * @param users is empty if they have the version that the caller knows
     */
    record State(long revision, Optional<AuthBuckets> users) {}

    /** Returns empty if the database cannot be read at the moment, or belongs to another cluster. */
    Optional<State> read(ClusterId cluster, long knownUsers);

    static RunningDatabase in(EtcdData data) {
        return (cluster, knownUsers) -> {
            try (DatabaseFile file = new DatabaseFile(data.files().database())) {
                State state = new State(
                        file.revision(),
                        file.usersVersion() == knownUsers ? Optional.empty() : Optional.of(AuthBuckets.in(file)));
                boolean isOwn = data.inspect().directory().cluster().equals(Optional.of(cluster));
                return isOwn && file.isCurrent() ? Optional.of(state) : Optional.empty();
            } catch (IOException _) {
                return Optional.empty(); // etcd may be writing it.
            }
        };
    }
}
