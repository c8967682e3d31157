package io.etcdaws.backup.rules;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Which revisions of a cluster are in files of changes. It keeps one entry for each run without a hole, however many files there are. */
public final class RecordedRevisions {
    /** Its time is that of the last revision. */
    record Run(long first, long last, Instant at) {}

    private final List<Run> runs = new ArrayList<>();
    private long first = Long.MAX_VALUE;
    private long last;
    private long files;

    /** Adds a file or a gap. They come in the order of their last revision, as the store lists them. */
    public void add(ChangeFileName file) {
        files++;
        first = Math.min(first, file.first());
        last = Math.max(last, file.last());
        if (file.gap()) {
            return;
        }
        long from = file.first();
        while (!runs.isEmpty() && runs.getLast().last() + 1 >= from) {
            from = Math.min(from, runs.removeLast().first());
        }
        runs.add(new Run(from, file.last(), file.at()));
    }

    /**
     * Adds a file that the recorder has reported, unless it is known. The revisions before it count as recorded, because a recorder writes
     * either them or a gap.
     *
     * @param ofSnapshot the revision after which a first recorder begins
     */
    public void addReported(ChangeFileName file, long ofSnapshot) {
        long known = isEmpty() ? ofSnapshot : last;
        if (file.last() > last) {
            if (file.first() > known + 1) {
                add(new ChangeFileName(known + 1, file.first() - 1, file.at(), file.rank(), false));
            }
            add(file);
        }
    }

    public RecordedRevisions copy() {
        RecordedRevisions copy = new RecordedRevisions();
        copy.runs.addAll(runs);
        copy.first = first;
        copy.last = last;
        copy.files = files;
        return copy;
    }

    public long files() {
        return files;
    }

    public boolean isEmpty() {
        return last == 0;
    }

    /** The first revision that a file or a gap names. */
    public long first() {
        return first;
    }

    /** The last revision that a file or a gap names; 0 if there is none. */
    public long last() {
        return last;
    }

    /** The last revision that the files lead to without a hole. */
    public long reachedFrom(long revision) {
        return after(revision).map(Run::last).orElse(revision);
    }

    /** The run that has the change which follows a revision. */
    Optional<Run> after(long revision) {
        return runs.stream()
                .filter(run -> run.first() <= revision + 1 && revision < run.last())
                .findFirst();
    }
}
