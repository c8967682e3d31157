package io.etcdaws.backup.undo;

import io.etcdaws.backup.changes.ChangeFileListener;
import io.etcdaws.backup.changes.FetchedChanges;
import io.etcdaws.platform.etcd.KeyChange;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.time.Instant;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Reads recorded changes as their files arrive.
 *
 * @param present the cluster's revision, if it is known. It shows how many changes are left
 */
record RecordedChangeReader(CurrentClusterBackup backup, UndoScratchSpace scratch, OptionalLong present) {
    interface Listener {
        void changed(KeyChange change, Instant at) throws IOException;
    }

    /**
     * How far they were read.
     *
     * @param obstacle why later ones cannot be read, if there are any
     */
    record End(long revision, Optional<String> obstacle) {}

    /** The store has a file, but has not handed it out. Its changes are not missing, so a later command may get them. */
    static final class NotDelivered extends IOException {
        NotDelivered(String why, IOException failure) {
            super(why, failure.getCause());
        }
    }

    /** Passes on the changes after a revision, up to the last one or to an obstacle. */
    End read(long after, long last, Listener listener) throws IOException {
        if (after >= last) {
            return new End(after, Optional.empty());
        }
        scratch.clear();
        scratch.requireSpace(0);
        FetchedChanges read = backup.all()
                .passOnChanges(backup.history(), after, last, present, scratch.directory(), dated(listener));
        Optional<IOException> failure =
                read.stop().flatMap(FetchedChanges.Stop::failure).filter(it -> !(it instanceof NoSuchFileException));
        if (failure.isPresent()) {
            throw new NotDelivered(read.stop().orElseThrow().why(), failure.get());
        }
        return new End(read.revision(), read.stop().map(FetchedChanges.Stop::why));
    }

    private static ChangeFileListener dated(Listener listener) {
        return new ChangeFileListener() {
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
