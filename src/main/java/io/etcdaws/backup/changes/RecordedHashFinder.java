package io.etcdaws.backup.changes;

import io.etcdaws.backup.rules.ChangeFileName;
import io.etcdaws.backup.snapshot.ChangeFileDirectory;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;

/** Finds the last hash of the keys that was recorded up to a revision. */
public final class RecordedHashFinder {
    /** A hash is recorded about once a minute. The restore waits for each file that is read. */
    private static final int MOST_FILES = 60;

    private RecordedHashFinder() {}

    /** Searches the files between two revisions. A hash that is marked as suspect, or is in a damaged file, does not count. */
    public static Optional<RecordedKeyHash> lastBetween(ChangeFileDirectory files, long after, long revision)
            throws IOException {
        Deque<ChangeFileName> newestFirst = new ArrayDeque<>();
        files.visitAfter(after, file -> {
            if (!file.gap() && file.first() <= revision) {
                newestFirst.addFirst(file);
            }
            if (newestFirst.size() > MOST_FILES) {
                newestFirst.removeLast();
            }
            return file.last() < revision;
        });
        for (ChangeFileName file : newestFirst) {
            Optional<RecordedKeyHash> hash = hashIn(files, file).filter(it -> it.revision() <= revision);
            if (hash.isPresent()
                    && files.suspectBetween(file.first() - 1, file.last()).isEmpty()) {
                return hash;
            }
        }
        return Optional.empty();
    }

    private static Optional<RecordedKeyHash> hashIn(ChangeFileDirectory files, ChangeFileName file) throws IOException {
        AtomicReference<RecordedKeyHash> found = new AtomicReference<>();
        try (InputStream content = files.open(file)) {
            ChangeFileReader.read(content, files.cluster(), file, new ChangeFileListener() {
                @Override
                public void hashed(RecordedKeyHash hash) {
                    found.set(hash);
                }
            });
            return Optional.ofNullable(found.get());
        } catch (ChangeFileReader.Unreadable _) {
            return Optional.empty();
        }
    }
}
