package io.etcdaws.backup.record;

import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/** Asks for a snapshot when the changes alone would not give a good restore. Another job saves it, while the recording goes on. */
public final class SnapshotWishes {
    /** A snapshot that begins after the wish has this version of the users and roles. */
    public record Wish(Instant at, String because, OptionalLong users) {}

    private final InstantSource monotonic;
    private final List<Wish> open = new ArrayList<>();
    private OptionalLong usersSeen = OptionalLong.empty();
    private OptionalLong usersSaved = OptionalLong.empty();

    SnapshotWishes(InstantSource monotonic) {
        this.monotonic = monotonic;
    }

    void want(String because) {
        open.add(new Wish(monotonic.instant(), because, usersSeen));
    }

    boolean isPending() {
        return !open.isEmpty();
    }

    /** Its snapshot also grants the earlier wishes. */
    public Optional<Wish> latest() {
        return isPending() ? Optional.of(open.get(open.size() - 1)) : Optional.empty();
    }

    public void granted(Wish wish) {
        if (open.contains(wish) && wish.users().isPresent()) {
            usersSaved = wish.users();
        }
        open.subList(0, open.lastIndexOf(wish) + 1).clear();
    }

    /** The version of the users and roles that a snapshot is known to have. */
    OptionalLong usersSaved() {
        return usersSaved;
    }

    OptionalLong usersSeen() {
        return usersSeen;
    }

    /** What the node that recorded before knew about that. */
    void usersWereSaved(long version) {
        usersSaved = OptionalLong.of(version);
        usersSeen = usersSaved;
    }

    /** A watch does not show users and roles. */
    void sawUsers(long version) {
        if (usersSaved.isEmpty()) {
            usersWereSaved(version);
        } else if (!usersSeen.equals(OptionalLong.of(version))) {
            usersSeen = OptionalLong.of(version);
            want("etcd's users or roles have changed");
        }
    }
}
