package io.etcdaws.backup.undo;

import io.etcdaws.backup.changes.ChangeListener;
import io.etcdaws.backup.changes.FetchedChanges;
import io.etcdaws.backup.rules.restore.Moment;
import io.etcdaws.platform.etcd.KeyChange;
import java.io.IOException;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;

/** Reads recorded changes a portion at a time, so that a day of them does not fill the disk. */
record ChangePortions(ClusterBackup backup, Scratch scratch) {
    private static final long PORTION_REVISIONS = 20_000;

    interface Listener {
        void changed(KeyChange change, Instant at) throws IOException;
    }

    /**
     * How far they were read.
     *
     * @param obstacle why later ones cannot be read, if there are any
     */
    record End(long revision, Optional<String> obstacle) {}

    /** Passes on the changes after a revision, up to the last one or to an obstacle. */
    End read(long after, long last, Listener listener) throws IOException {
        long reached = after;
        while (reached < last) {
            long wanted = reached + Math.min(PORTION_REVISIONS, last - reached);
            FetchedChanges portion = fetch(reached, Moment.atRevision(wanted));
            portion.read(reached, dated(listener));
            reached = portion.revision();
            if (reached < wanted) {
                return new End(reached, portion.stop().map(FetchedChanges.Stop::why));
            }
        }
        return new End(reached, Optional.empty());
    }

    /** They can be read until the next fetch. */
    private FetchedChanges fetch(long after, Moment until) throws IOException {
        scratch.clear();
        scratch.requireSpace(0);
        return backup.all().fetchChanges(backup.cluster(), after, until, Long.MAX_VALUE, scratch.directory());
    }

    private static ChangeListener dated(Listener listener) {
        return new ChangeListener() {
            private Instant at = Instant.EPOCH;

            @Override
            public void revisionBegins(long revision, Instant seenAt) {
                at = seenAt;
            }

            @Override
            public void changed(KeyChange change) throws IOException {
                listener.changed(change, at);
            }
        };
    }

    /** The revision after which there may be readable changes again, if the next one cannot be read. */
    long endOfObstacle(long revision) throws IOException {
        AtomicLong end = new AtomicLong(Long.MAX_VALUE);
        // The files of two recorders overlap, so any later one may begin first.
        backup.changes().visitAfter(revision, file -> {
            end.accumulateAndGet(file.first() > revision + 1 ? file.first() - 1 : file.last(), Math::min);
            return true;
        });
        return end.get() == Long.MAX_VALUE ? revision + 1 : end.get();
    }
}
