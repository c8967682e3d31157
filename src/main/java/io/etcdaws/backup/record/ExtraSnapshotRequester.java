package io.etcdaws.backup.record;

import io.etcdaws.backup.rules.ExtraSnapshotRequest;
import io.etcdaws.model.etcd.DatabaseStatus;
import io.etcdaws.platform.os.MonotonicClock;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/** Asks for a snapshot when the changes alone would not give a good restore. Another job saves it, while the recording goes on. */
public final class ExtraSnapshotRequester {
    private final MonotonicClock clock;
    private final List<ExtraSnapshotRequest> open = new ArrayList<>();
    private OptionalLong usersSeen = OptionalLong.empty();

    ExtraSnapshotRequester(MonotonicClock clock) {
        this.clock = clock;
    }

    void add(String because) {
        open.add(new ExtraSnapshotRequest(clock.now(), because, isUrgent()));
    }

    void addUrgent(String because) {
        open.add(new ExtraSnapshotRequest(clock.now(), because, true));
    }

    boolean isUrgent() {
        return latest().filter(ExtraSnapshotRequest::urgent).isPresent();
    }

    boolean isPending() {
        return !open.isEmpty();
    }

    /** Returns the newest open request. Its snapshot also fulfills the earlier ones. */
    public Optional<ExtraSnapshotRequest> latest() {
        return isPending() ? Optional.of(open.getLast()) : Optional.empty();
    }

    public void fulfilled(ExtraSnapshotRequest request) {
        open.subList(0, open.lastIndexOf(request) + 1).clear();
    }

    OptionalLong usersSeen() {
        return usersSeen;
    }

    void usersWereSaved(long version) {
        usersSeen = OptionalLong.of(version);
    }

    /** Asks for a snapshot if the users or roles have changed, and {@link UsersRecorder} cannot save them. A snapshot that states no version proves no users. */
    void sawUsers(long version) {
        if (usersSeen.isEmpty() && DatabaseStatus.neverHadUsers(version)) {
            usersWereSaved(version);
        } else if (!usersSeen.equals(OptionalLong.of(version))) {
            boolean known = usersSeen.isPresent();
            usersSeen = OptionalLong.of(version);
            add(
                    known
                            ? "etcd's users or roles have changed, and etcd-aws cannot read them from etcd's data directory"
                            : "the last snapshot may lack changes of etcd's users or roles");
        }
    }
}
