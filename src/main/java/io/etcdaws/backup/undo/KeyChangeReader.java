package io.etcdaws.backup.undo;

import io.etcdaws.platform.etcd.KeyChange;
import io.etcdaws.platform.etcd.client.EtcdWatch;
import io.etcdaws.platform.etcd.client.KeySpace;
import java.io.IOException;
import java.time.Instant;
import java.util.Optional;
import java.util.OptionalLong;

/** Reads the changes of all keys: the recorded ones with their times, and later ones from etcd itself. */
public record KeyChangeReader(Optional<CurrentClusterBackup> backup, UndoScratchSpace scratch, Listener listener) {
    /** etcd reads all the revisions of a watch again and again, and its writes wait meanwhile. */
    public static final long MOST_REVISIONS_FROM_ETCD = 10_000;

    /** An empty etcd has this revision, which is no change. */
    public static final long EMPTY_REVISION = 1;

    /** Receives both in the order of the revisions. */
    public interface Listener {
        void changed(KeyChange change, Optional<Instant> at);

        void missing(String why);
    }

    /** Reads what the store has after a revision and up to another one. Returns how far it has come. */
    public long readRecorded(long start, long last) throws IOException {
        return readRecorded(start, last, OptionalLong.empty());
    }

    /** The same. With the cluster's present revision, the progress has a total. */
    long readRecorded(long start, long last, OptionalLong present) throws IOException {
        if (backup.isEmpty()) {
            return start;
        }
        RecordedChangeReader changes = new RecordedChangeReader(backup.get(), scratch, present);
        for (long after = start; ; ) {
            RecordedChangeReader.End end =
                    changes.read(after, last, (change, at) -> listener.changed(change, Optional.of(at)));
            if (end.obstacle().isEmpty()) {
                return end.revision();
            }
            listener.missing("changes are missing here: " + end.obstacle().get());
            after = changes.endOfObstacle(end.revision());
        }
    }

    /** What etcd cannot give is only missing if the store has not got it meanwhile, as it does when another node takes over the recording. */
    public void readFromEtcd(KeySpace etcd, long recorded) throws IOException {
        long present = etcd.revision();
        long after = present - recorded > MOST_REVISIONS_FROM_ETCD ? readRecorded(recorded, Long.MAX_VALUE) : recorded;
        long listed = Math.max(after, present - MOST_REVISIONS_FROM_ETCD);
        if (listed > after) {
            listener.missing("changes up to revision " + listed
                    + " are missing here: reading more from etcd would slow it down");
        }
        while (listed < present) {
            try {
                readAfter(listed, present, etcd);
                listed = present;
            } catch (EtcdWatch.Compacted e) {
                listed = readRecorded(listed, Long.MAX_VALUE);
                if (listed < e.revision()) {
                    listener.missing("changes are missing here: " + e.getMessage());
                    listed = e.revision();
                }
            }
        }
    }

    /** Begins one revision early: if the first one is where etcd has compacted, some versions leave out its deletions. */
    private void readAfter(long revision, long last, KeySpace etcd) throws IOException {
        etcd.readChanges(revision, last, change -> {
            if (change.revision() > revision) {
                listener.changed(change, Optional.empty());
            }
        });
    }
}
